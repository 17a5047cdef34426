package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.LockResolver.Way;
import dev.cairn.client.txn.Regions.Attempt;
import dev.cairn.client.txn.Regions.Next;
import dev.cairn.net.channel.Backoff;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.jspecify.annotations.Nullable;

/// A consistent view of everything committed at or before one timestamp. A read throws
/// [CairnException] if it times out or the timestamp is below the GC safe point. Not thread-safe.
public final class Snapshot {
  /// The minimum GC life time; a younger snapshot needs no safe point check.
  static final Duration YOUTH = Duration.ofSeconds(10);

  /// The initial scan page size. It doubles after each response that is not yet large.
  private static final int PAGE_FIRST = 256;

  private static final int PAGE_MAX = 4096;
  private static final int PAGE_BYTES = 512 << 10;

  /// The factor by which the page shrinks when a store rejects it.
  private static final int PAGE_DIVISOR = 8;

  private final Regions regions;
  private final LockResolver locks;
  private final Duration patience;
  private final long timestamp;
  private final long youngUntilNanos;

  /// Start ts of transactions that commit after this snapshot, or never.
  private final Set<Long> passed = new ConcurrentSkipListSet<>();

  /// Start ts of transactions committed within this snapshot whose locks may remain.
  private final Set<Long> done = new ConcurrentSkipListSet<>();

  /// `gcSafeFor` is how long `timestamp` is known to stay above the GC safe point.
  Snapshot(Regions regions, LockResolver locks, Duration patience, long timestamp, Duration youth) {
    this.regions = regions;
    this.locks = locks;
    this.patience = patience;
    this.timestamp = timestamp;
    this.youngUntilNanos = regions.nanos() + youth.toNanos();
  }

  /// The read timestamp.
  public long timestamp() {
    return timestamp;
  }

  /// Returns the value of a key, or empty if it does not exist.
  public Optional<ByteString> get(ByteString key) {
    var deadline = regions.within(patience);
    var backoff = regions.backoff();
    while (true) {
      var answer =
          regions.askAt(
              key,
              Rpc.GET,
              context ->
                  GetRequest.newBuilder()
                      .setContext(knowing(context))
                      .setKey(key)
                      .setVersion(timestamp)
                      .build(),
              deadline);
      if (!answer.hasError()) {
        checkWhole(deadline);
        return answer.getNotFound() ? Optional.empty() : Optional.of(answer.getValue());
      }
      settle(List.of(answer.getError()), backoff, deadline);
    }
  }

  /// Returns the values of the keys that exist, using one request per Region.
  public Map<ByteString, ByteString> getAll(Collection<ByteString> keys) {
    var deadline = regions.within(patience);
    var found = new ConcurrentHashMap<ByteString, ByteString>();
    regions.everywhere(keys, deadline, (place, part) -> getAll(place, part, found, deadline));
    checkWhole(deadline);
    return found;
  }

  private Next getAll(
      Place place, List<ByteString> keys, Map<ByteString, ByteString> found, Deadline deadline) {
    var attempt =
        regions.ask(
            place,
            Rpc.GET_ALL,
            context ->
                BatchGetRequest.newBuilder()
                    .setContext(knowing(context))
                    .addAllKeys(keys)
                    .setVersion(timestamp)
                    .build(),
            deadline);
    if (!(attempt instanceof Attempt.Answered<BatchGetResponse>(var answer))) {
      return Next.AGAIN;
    }
    if (keys.size() > 1 && isRefused(answer.getError())) {
      int half = keys.size() / 2;
      var first = getAll(place, keys.subList(0, half), found, deadline);
      return first == Next.DONE
          ? getAll(place, keys.subList(half, keys.size()), found, deadline)
          : first;
    }
    var errors = errors(answer.hasError() ? answer.getError() : null, answer.getPairsList());
    if (!errors.isEmpty()) {
      settle(errors, regions.backoff(), deadline);
      return Next.AGAIN;
    }
    answer.getPairsList().forEach(pair -> found.put(pair.getKey(), pair.getValue()));
    return Next.DONE;
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive, empty for no end).
  public List<KvPair> scan(ByteString from, ByteString to, int limit) {
    var pairs = new ArrayList<KvPair>();
    var next = from;
    var deadline = regions.within(patience);
    var backoff = regions.backoff();
    int pageMax = PAGE_FIRST;
    while (pairs.size() < limit && (to.isEmpty() || isBefore(next, to))) {
      int page = Math.min(pageMax, limit - pairs.size());
      var place = regions.locate(StoredKeys.of(next), deadline);
      if (!(scan(place, next, to, page, deadline)
          instanceof Attempt.Answered<ScanResponse>(var answer))) {
        regions.pause(backoff.next(), deadline);
        continue;
      }
      if (page > 1 && isRefused(answer.getError())) {
        pageMax = Math.max(1, page / PAGE_DIVISOR);
        continue;
      }
      var errors = errors(answer.hasError() ? answer.getError() : null, answer.getPairsList());
      if (!errors.isEmpty()) {
        settle(errors, backoff, deadline);
        continue;
      }
      pairs.addAll(answer.getPairsList());
      if (pageMax < PAGE_MAX && answer.getSerializedSize() < PAGE_BYTES) {
        pageMax *= 2;
      }
      if (answer.getPairsCount() == page) {
        next = answer.getPairs(page - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
      } else if (place.range().end().isEmpty()) {
        break;
      } else {
        next = StoredKeys.firstFrom(place.range().end());
      }
    }
    checkWhole(deadline);
    return pairs;
  }

  /// Throws if the timestamp is below the GC safe point. Call it after reading, since GC may run
  /// during the read.
  void checkWhole(Deadline deadline) {
    if (regions.nanos() - youngUntilNanos >= 0
        && Long.compareUnsigned(timestamp, regions.safePoint(deadline)) < 0) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "timestamp "
              + Long.toUnsignedString(timestamp)
              + " is below the GC safe point; start a new transaction, or raise gc-life-time in PD");
    }
  }

  private Attempt<ScanResponse> scan(
      Place place, ByteString from, ByteString to, int limit, Deadline deadline) {
    return regions.ask(
        place,
        Rpc.SCAN,
        context ->
            ScanRequest.newBuilder()
                .setContext(knowing(context))
                .setStartKey(from)
                .setEndKey(to)
                .setLimit(limit)
                .setVersion(timestamp)
                .build(),
        deadline);
  }

  private static boolean isBefore(ByteString key, ByteString end) {
    return Key.of(key.toByteArray()).compareTo(Key.of(end.toByteArray())) < 0;
  }

  /// Whether the response may have been too large, for which there is no specific error.
  private static boolean isRefused(KeyError error) {
    return !error.getAbort().isEmpty();
  }

  private static List<KeyError> errors(@Nullable KeyError ofAll, List<KvPair> pairs) {
    var errors = new ArrayList<KeyError>();
    if (ofAll != null) {
      errors.add(ofAll);
    }
    pairs.stream().filter(KvPair::hasError).map(KvPair::getError).forEach(errors::add);
    return errors;
  }

  private Context.Builder knowing(Context.Builder context) {
    return passed.isEmpty() && done.isEmpty()
        ? context
        : context.addAllResolvedLocks(passed).addAllCommittedLocks(done);
  }

  private void settle(List<KeyError> errors, Backoff backoff, Deadline deadline) {
    for (var error : errors) {
      if (!error.hasLocked()) {
        throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot read: " + error);
      }
      settle(error.getLocked(), backoff, deadline);
    }
  }

  private void settle(LockInfo lock, Backoff backoff, Deadline deadline) {
    long startTs = lock.getLockVersion();
    if (passed.contains(startTs) || done.contains(startTs)) {
      return;
    }
    switch (locks.settle(lock, timestamp, deadline)) {
      case Way.Decided(var commitTs) -> {
        boolean isSeen = commitTs != 0 && Long.compareUnsigned(commitTs, timestamp) <= 0;
        (isSeen ? done : passed).add(startTs);
      }
      case Way.Passable() -> passed.add(startTs);
      case Way.Alive(var left) -> regions.pause(shorter(left, backoff.next()), deadline);
    }
  }

  /// Used to avoid sleeping past a lock's expiry.
  static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
