package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.Parallelism;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Groups keys by Region and size, and sends the requests of the groups in parallel. Thread-safe.
final class RegionGroups {
  /// The keys of one Region are split into requests of about this size.
  static final int REQUEST_BYTES_MAX = 1 << 20;

  /// What a key adds to a Raft entry besides its own size.
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final int FULL_REQUESTS_IN_FLIGHT_MAX = 16;
  private static final int PARALLEL_RANGES_MAX = 32;

  private final RegionRequestSender sender;

  RegionGroups(RegionRequestSender sender) {
    this.sender = sender;
  }

  /// An action on some keys of one Region.
  interface RegionAction {
    Next run(RegionLocation location, List<ByteString> keys);
  }

  /// What to do with the keys after an action.
  enum Next {
    /// They are finished.
    DONE,
    /// Regroup them by Region and retry.
    RETRY
  }

  /// Builds a request for keys of one Region.
  interface RequestBuilder<Q> {
    /// Must not block.
    Q request(Context.Builder context, List<ByteString> keys);
  }

  /// Sends an idempotent request for the keys of each Region until it is served, and ignores the
  /// responses.
  <Q, R> void sendToEachRegion(
      Collection<ByteString> keys,
      Rpc<Q, R> rpc,
      RequestBuilder<Q> builder,
      CallDeadline deadline) {
    forEachRegion(
        keys,
        deadline,
        (location, part) ->
            sender
                    .sendOnce(location, rpc, context -> builder.request(context, part), deadline)
                    .isServed()
                ? Next.DONE
                : Next.RETRY);
  }

  /// Runs an action on all keys, grouped by Region, with the groups in parallel.
  void forEachRegion(Collection<ByteString> keys, CallDeadline deadline, RegionAction action) {
    forEachRegion(keys, ByteString::size, deadline, action);
  }

  /// The same, where `size` gives the bytes that a key adds to a request.
  void forEachRegion(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action) {
    if (keys.isEmpty()) {
      return;
    }
    var firstError = new AtomicReference<@Nullable CairnException>();
    runGrouped(keys, size, deadline, action, firstError);
    var failure = firstError.get();
    if (failure != null) {
      throw failure;
    }
  }

  private void runGrouped(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action,
      AtomicReference<@Nullable CairnException> firstError) {
    var backoff = sender.backoff();
    try {
      while (true) {
        var groups = groupByRegion(keys, size, deadline);
        if (groups.size() > 1) {
          inParallel(groups, group -> runGrouped(group.keys(), size, deadline, action, firstError));
          return;
        }
        if (action.run(groups.get(0).location(), groups.get(0).keys()) == Next.DONE) {
          return;
        }
        sender.sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException failure) {
      firstError.compareAndSet(null, failure);
    }
  }

  private void inParallel(List<KeyGroup> groups, Consumer<KeyGroup> action) {
    var sizes = groups.stream().mapToDouble(group -> (double) group.bytes / REQUEST_BYTES_MAX);
    int workers = Parallelism.of(sizes, FULL_REQUESTS_IN_FLIGHT_MAX);
    var waiting = new ConcurrentLinkedQueue<>(groups.subList(workers, groups.size()));
    var tasks = new ArrayList<Runnable>();
    for (var first : groups.subList(0, workers)) {
      tasks.add(() -> {
        for (var group = first; group != null; group = waiting.poll()) {
          action.accept(group);
        }
      });
    }
    sender.atOnce(tasks);
  }

  /// Divides the range of a forward cursor at the known Region bounds, and runs an action on
  /// several parts at a time. A part may still span several Regions.
  void forEachPart(ScanCursor range, Duration lookupTimeout, Consumer<ScanCursor> action) {
    var firstError = new AtomicReference<@Nullable CairnException>();
    while (!range.isDone()) {
      var tasks = new ArrayList<Runnable>();
      while (!range.isDone() && tasks.size() < PARALLEL_RANGES_MAX) {
        var location = sender.locate(range, sender.deadlineIn(lookupTimeout));
        var part = new ScanCursor(sender.codec(), range.low(), range.highWithin(location), false);
        range.skipRegion(location);
        tasks.add(() -> {
          try {
            action.accept(part);
          } catch (CairnException failure) {
            firstError.compareAndSet(null, failure);
          }
        });
      }
      sender.atOnce(tasks);
      var failure = firstError.get();
      if (failure != null) {
        throw failure;
      }
    }
  }

  /// The keys of one request.
  record KeyGroup(RegionLocation location, List<ByteString> keys, long bytes) {}

  List<KeyGroup> groupByRegion(
      Collection<ByteString> keys, ToIntFunction<ByteString> size, CallDeadline deadline) {
    var byRegion = new LinkedHashMap<RegionLocation, List<ByteString>>();
    boolean mayLoad = keys.size() > 1;
    for (var key : keys) {
      var stored = sender.codec().toStored(key);
      if (mayLoad && sender.router().cached(stored) == null) {
        mayLoad = false;
        sender.lookUp(keys.stream().map(sender.codec()::toStored).toList(), deadline);
      }
      byRegion
          .computeIfAbsent(sender.locate(stored, deadline), location -> new ArrayList<>())
          .add(key);
    }
    var groups = new ArrayList<KeyGroup>();
    byRegion.forEach((location, all) -> {
      int first = 0;
      long bytes = 0;
      for (int i = 0; i < all.size(); i++) {
        long added = (long) size.applyAsInt(all.get(i)) + KEY_OVERHEAD_BYTES;
        if (i > first && bytes + added > REQUEST_BYTES_MAX) {
          groups.add(new KeyGroup(location, all.subList(first, i), bytes));
          first = i;
          bytes = 0;
        }
        bytes += added;
      }
      groups.add(new KeyGroup(location, all.subList(first, all.size()), bytes));
    });
    return groups;
  }
}
