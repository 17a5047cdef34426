package dev.cairn.client.txn;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.ReadAhead;
import dev.cairn.client.routing.ReadAhead.Page;
import dev.cairn.client.routing.ReadAhead.Request;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ResponseBudget;
import dev.cairn.client.routing.ScanCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;

/// One call of [Snapshot#scan], in [ReadAhead] steps. Single use.
final class SnapshotScan {
  /// The initial page size. It doubles after each response that is not yet large.
  static final int PAGE_FIRST = 256;

  private static final int PAGE_MAX = 8_192;
  private static final int PAGE_BYTES = 2 << 20;

  /// The factor by which the page shrinks when a store rejects it.
  private static final int PAGE_DIVISOR = 8;

  private final Snapshot snapshot;
  private final RegionRequestSender sender;
  private final ReadMode mode;
  private final AtomicInteger pageMax;
  private final CallDeadline deadline;
  private final ResponseBudget budget = ResponseBudget.current();

  private record Served(RegionLocation location, ScanResponse response) {
    List<KeyError> errors() {
      return Snapshot.errors(
          response.hasError() ? response.getError() : null, response.getPairsList());
    }
  }

  SnapshotScan(
      Snapshot snapshot,
      RegionRequestSender sender,
      ReadMode mode,
      AtomicInteger pageMax,
      CallDeadline deadline) {
    this.snapshot = snapshot;
    this.sender = sender;
    this.mode = mode;
    this.pageMax = pageMax;
    this.deadline = deadline;
  }

  List<KvPair> read(ScanCursor cursor, int limit) {
    var pairs = new ArrayList<KvPair>();
    while (pairs.size() < limit && !cursor.isDone()) {
      int wanted = Math.min(pageMax.get(), limit - pairs.size());
      sender.lookUp(ReadAhead.keysToLookUp(cursor, sender.router()), deadline);
      var requests = ReadAhead.plan(cursor, wanted, sender.router());
      var pages = requests.size() == 1 ? List.of(readPage(requests.get(0))) : readPages(requests);
      pairs.addAll(new ReadAhead.Step(requests, pages).consume(cursor));
    }
    return pairs;
  }

  /// If the first request fails too, it is repeated alone, which resolves locks or throws.
  private List<Page> readPages(List<Request> requests) {
    var pages = new ConcurrentSkipListMap<Integer, Page>();
    var tasks = new ArrayList<Runnable>();
    for (var request : requests) {
      int index = tasks.size();
      tasks.add(() -> tryReadPage(request).ifPresent(page -> pages.put(index, page)));
    }
    sender.atOnce(tasks);
    if (!pages.containsKey(0)) {
      pages.put(0, readPage(requests.get(0)));
    }
    return List.copyOf(pages.values());
  }

  /// Leaves locks alone, since they may lie beyond the pairs that the caller wants.
  private Optional<Page> tryReadPage(Request request) {
    try {
      var served = send(request, request.limit(), sender.router().speculationOf(deadline));
      return served.errors().isEmpty()
          ? Optional.of(toPage(request.start(), request.limit(), served))
          : Optional.empty();
    } catch (CairnException failure) {
      return Optional.empty();
    }
  }

  private Page readPage(Request request) {
    var backoff = sender.backoff();
    int limit = request.limit();
    while (true) {
      var served = send(request, limit, deadline);
      var errors = served.errors();
      if (errors.isEmpty()) {
        if (served.response.getSerializedSize() < PAGE_BYTES) {
          pageMax.updateAndGet(size -> Math.min(PAGE_MAX, 2 * size));
        }
        return toPage(request.start(), limit, served);
      }
      if (limit > 1 && Snapshot.isAbort(served.response.getError())) {
        limit = Math.max(1, limit / PAGE_DIVISOR);
        pageMax.set(limit);
      } else {
        snapshot.resolveLocks(errors, backoff, deadline);
      }
    }
  }

  private Page toPage(ScanCursor start, int limit, Served served) {
    budget.charge(served.response);
    return Page.of(start, served.location, served.response.getPairsList(), limit);
  }

  private Served send(Request planned, int limit, CallDeadline due) {
    var start = planned.start();
    var share = budget.perResponse(planned.bytesMax());
    var request =
        ScanRequest.newBuilder()
            .setEndKey(start.endKey())
            .setReverse(start.isReverse())
            .setLimit(limit)
            .setVersion(snapshot.timestamp());
    var backoff = sender.backoff();
    while (true) {
      var location = sender.locate(start, due);
      request.setStartKey(start.startKey(location));
      var response =
          sender
              .sendOnce(
                  location,
                  mode,
                  Rpc.SCAN,
                  context ->
                      request.setContext(share.addTo(snapshot.withKnownLocks(context))).build(),
                  due)
              .response();
      if (response != null) {
        return new Served(location, response);
      }
      sender.sleepBeforeRetry(backoff.next(), due);
    }
  }
}
