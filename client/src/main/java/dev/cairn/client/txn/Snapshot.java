package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.LockResolver.TxnStatus;
import dev.cairn.client.txn.RegionRequestSender.Attempt;
import dev.cairn.client.txn.RegionRequestSender.Next;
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
  static final Duration GC_LIFE_TIME_MIN = Duration.ofSeconds(10);

  /// The initial scan page size. It doubles after each response that is not yet large.
  private static final int PAGE_FIRST = 256;

  private static final int PAGE_MAX = 4096;
  private static final int PAGE_BYTES = 512 << 10;

  /// The factor by which the page shrinks when a store rejects it.
  private static final int PAGE_DIVISOR = 8;

  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final Duration timeout;
  private final long timestamp;
  private final long gcSafeUntilNanos;

  /// Start ts of transactions that commit after this snapshot, or never.
  private final Set<Long> resolvedLocks = new ConcurrentSkipListSet<>();

  /// Start ts of transactions committed within this snapshot whose locks may remain.
  private final Set<Long> committedLocks = new ConcurrentSkipListSet<>();

  /// `gcSafeFor` is how long `timestamp` is known to stay above the GC safe point.
  Snapshot(
      RegionRequestSender sender,
      LockResolver resolver,
      Duration timeout,
      long timestamp,
      Duration gcSafeFor) {
    this.sender = sender;
    this.resolver = resolver;
    this.timeout = timeout;
    this.timestamp = timestamp;
    this.gcSafeUntilNanos = sender.nanos() + gcSafeFor.toNanos();
  }

  /// The read timestamp.
  public long timestamp() {
    return timestamp;
  }

  /// Returns the value of a key, or empty if it does not exist.
  public Optional<ByteString> get(ByteString key) {
    var deadline = sender.deadlineIn(timeout);
    var backoff = sender.backoff();
    while (true) {
      var response =
          sender.sendWithRetry(
              key,
              Rpc.GET,
              context ->
                  GetRequest.newBuilder()
                      .setContext(withKnownLocks(context))
                      .setKey(key)
                      .setVersion(timestamp)
                      .build(),
              deadline);
      if (!response.hasError()) {
        checkSafePoint(deadline);
        return response.getNotFound() ? Optional.empty() : Optional.of(response.getValue());
      }
      resolveLocks(List.of(response.getError()), backoff, deadline);
    }
  }

  /// Returns the values of the keys that exist, using one request per Region.
  public Map<ByteString, ByteString> getAll(Collection<ByteString> keys) {
    var deadline = sender.deadlineIn(timeout);
    var found = new ConcurrentHashMap<ByteString, ByteString>();
    sender.forEachRegion(
        keys, deadline, (location, part) -> getAll(location, part, found, deadline));
    checkSafePoint(deadline);
    return found;
  }

  private Next getAll(
      RegionLocation location,
      List<ByteString> keys,
      Map<ByteString, ByteString> found,
      Deadline deadline) {
    var attempt =
        sender.sendOnce(
            location,
            Rpc.BATCH_GET,
            context ->
                BatchGetRequest.newBuilder()
                    .setContext(withKnownLocks(context))
                    .addAllKeys(keys)
                    .setVersion(timestamp)
                    .build(),
            deadline);
    if (!(attempt instanceof Attempt.Served<BatchGetResponse>(var response))) {
      return Next.RETRY;
    }
    if (keys.size() > 1 && isAbort(response.getError())) {
      int half = keys.size() / 2;
      var first = getAll(location, keys.subList(0, half), found, deadline);
      return first == Next.DONE
          ? getAll(location, keys.subList(half, keys.size()), found, deadline)
          : first;
    }
    var errors = errors(response.hasError() ? response.getError() : null, response.getPairsList());
    if (!errors.isEmpty()) {
      resolveLocks(errors, sender.backoff(), deadline);
      return Next.RETRY;
    }
    response.getPairsList().forEach(pair -> found.put(pair.getKey(), pair.getValue()));
    return Next.DONE;
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive, empty for no end).
  public List<KvPair> scan(ByteString from, ByteString to, int limit) {
    var pairs = new ArrayList<KvPair>();
    var next = from;
    var deadline = sender.deadlineIn(timeout);
    var backoff = sender.backoff();
    int pageMax = PAGE_FIRST;
    while (pairs.size() < limit && (to.isEmpty() || isBefore(next, to))) {
      int page = Math.min(pageMax, limit - pairs.size());
      var location = sender.locate(StoredKeys.of(next), deadline);
      if (!(scan(location, next, to, page, deadline)
          instanceof Attempt.Served<ScanResponse>(var response))) {
        sender.sleepBeforeRetry(backoff.next(), deadline);
        continue;
      }
      if (page > 1 && isAbort(response.getError())) {
        pageMax = Math.max(1, page / PAGE_DIVISOR);
        continue;
      }
      var errors =
          errors(response.hasError() ? response.getError() : null, response.getPairsList());
      if (!errors.isEmpty()) {
        resolveLocks(errors, backoff, deadline);
        continue;
      }
      pairs.addAll(response.getPairsList());
      if (pageMax < PAGE_MAX && response.getSerializedSize() < PAGE_BYTES) {
        pageMax *= 2;
      }
      if (response.getPairsCount() == page) {
        next = response.getPairs(page - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
      } else if (location.range().end().isEmpty()) {
        break;
      } else {
        next = StoredKeys.firstFrom(location.range().end());
      }
    }
    checkSafePoint(deadline);
    return pairs;
  }

  /// Throws if the timestamp is below the GC safe point. Call it after reading, since GC may run
  /// during the read.
  void checkSafePoint(Deadline deadline) {
    if (sender.nanos() - gcSafeUntilNanos >= 0
        && Long.compareUnsigned(timestamp, sender.safePoint(deadline)) < 0) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "timestamp "
              + Long.toUnsignedString(timestamp)
              + " is below the GC safe point; start a new transaction, or raise gc-life-time in PD");
    }
  }

  private Attempt<ScanResponse> scan(
      RegionLocation location, ByteString from, ByteString to, int limit, Deadline deadline) {
    return sender.sendOnce(
        location,
        Rpc.SCAN,
        context ->
            ScanRequest.newBuilder()
                .setContext(withKnownLocks(context))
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
  private static boolean isAbort(KeyError error) {
    return !error.getAbort().isEmpty();
  }

  private static List<KeyError> errors(@Nullable KeyError requestError, List<KvPair> pairs) {
    var errors = new ArrayList<KeyError>();
    if (requestError != null) {
      errors.add(requestError);
    }
    pairs.stream().filter(KvPair::hasError).map(KvPair::getError).forEach(errors::add);
    return errors;
  }

  private Context.Builder withKnownLocks(Context.Builder context) {
    return resolvedLocks.isEmpty() && committedLocks.isEmpty()
        ? context
        : context.addAllResolvedLocks(resolvedLocks).addAllCommittedLocks(committedLocks);
  }

  private void resolveLocks(List<KeyError> errors, Backoff backoff, Deadline deadline) {
    for (var error : errors) {
      if (!error.hasLocked()) {
        throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot read: " + error);
      }
      resolveLocks(error.getLocked(), backoff, deadline);
    }
  }

  private void resolveLocks(LockInfo lock, Backoff backoff, Deadline deadline) {
    long startTs = lock.getLockVersion();
    if (resolvedLocks.contains(startTs) || committedLocks.contains(startTs)) {
      return;
    }
    switch (resolver.resolve(lock, timestamp, deadline)) {
      case TxnStatus.Decided(var commitTs) -> {
        boolean isVisible = commitTs != 0 && Long.compareUnsigned(commitTs, timestamp) <= 0;
        (isVisible ? committedLocks : resolvedLocks).add(startTs);
      }
      case TxnStatus.Bypassable() -> resolvedLocks.add(startTs);
      case TxnStatus.Alive(var remainingTtl) ->
          sender.sleepBeforeRetry(shorter(remainingTtl, backoff.next()), deadline);
    }
  }

  /// Used to avoid sleeping past a lock's expiry.
  static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
