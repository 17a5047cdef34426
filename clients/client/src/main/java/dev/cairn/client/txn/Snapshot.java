package dev.cairn.client.txn;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ResponseBudget;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.txn.TxnStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// A consistent view of everything committed at or before one timestamp. A read throws
/// `CairnException` if it times out or the timestamp is below the GC safe point. Thread-safe.
public final class Snapshot {
  /// The minimum GC life time; a younger snapshot needs no safe point check.
  static final Duration GC_LIFE_TIME_MIN = Duration.ofSeconds(10);

  /// How many transactions a read checks at first before it looks at the locks again.
  private static final int CHECKS_FIRST = 4;

  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final LockResolver resolver;
  private final Duration timeout;
  private final long timestamp;
  private final long gcSafeUntilNanos;
  private final ReadMode mode;
  private final Consumer<LockInfo> beforeWait;

  /// Start ts of transactions that commit after this snapshot, or never.
  private final Set<Long> resolvedLocks = new ConcurrentSkipListSet<>();

  /// Start ts of transactions committed within this snapshot whose locks may remain.
  private final Set<Long> committedLocks = new ConcurrentSkipListSet<>();

  /// For each dead transaction, the Regions in which a read has met its locks. Only there do reads
  /// bypass them, so that the first read of a further Region has its locks removed too.
  private final Map<Long, Set<Long>> regionsOfDead = new ConcurrentSkipListMap<>();

  /// `gcSafeFor` is how long `timestamp` is known to stay above the GC safe point.
  Snapshot(
      RegionRequestSender sender,
      LockResolver resolver,
      Duration timeout,
      long timestamp,
      Duration gcSafeFor) {
    this(sender, resolver, timeout, timestamp, gcSafeFor, lock -> {});
  }

  /// `beforeWait` gets each lock that a read is about to wait for, and may throw instead.
  Snapshot(
      RegionRequestSender sender,
      LockResolver resolver,
      Duration timeout,
      long timestamp,
      Duration gcSafeFor,
      Consumer<LockInfo> beforeWait) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
    this.resolver = resolver;
    this.timeout = timeout;
    this.timestamp = timestamp;
    this.gcSafeUntilNanos = sender.nanos() + gcSafeFor.toNanos();
    this.mode = ReadMode.LEADER;
    this.beforeWait = beforeWait;
  }

  private Snapshot(Snapshot other, long timestamp, ReadMode mode) {
    this.sender = other.sender;
    this.regions = other.regions;
    this.resolver = other.resolver;
    this.timeout = other.timeout;
    this.timestamp = timestamp;
    this.gcSafeUntilNanos = other.gcSafeUntilNanos;
    this.mode = mode;
    this.beforeWait = other.beforeWait;
  }

  /// Reads as if the transaction with this start ts had written nothing.
  void ignoreLocksOf(long startTs) {
    resolvedLocks.add(startTs);
  }

  /// The same snapshot, read from other replicas.
  public Snapshot withReadMode(ReadMode other) {
    return new Snapshot(this, timestamp, other);
  }

  /// A snapshot with the same settings at a later timestamp.
  Snapshot advancedTo(long later) {
    return new Snapshot(this, later, mode);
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
              mode,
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
    if (keys.size() == 1) {
      var key = keys.iterator().next();
      var one = new HashMap<ByteString, ByteString>();
      get(key).ifPresent(value -> one.put(key, value));
      return one;
    }
    var deadline = sender.deadlineIn(timeout);
    var found = new ConcurrentHashMap<ByteString, ByteString>();
    var budget = ResponseBudget.current();
    regions.forEachRegion(
        keys,
        deadline,
        (location, part) -> getAll(location, part, keys.size(), found, budget, deadline));
    checkSafePoint(deadline);
    return found;
  }

  private Next getAll(
      RegionLocation location,
      List<ByteString> keys,
      int allKeys,
      Map<ByteString, ByteString> found,
      ResponseBudget budget,
      CallDeadline deadline) {
    var attempt =
        sender.sendOnce(
            location,
            mode,
            Rpc.BATCH_GET,
            context ->
                BatchGetRequest.newBuilder()
                    .setContext(budget.addTo(withKnownLocks(context), keys.size(), allKeys))
                    .addAllKeys(keys)
                    .setVersion(timestamp)
                    .build(),
            deadline);
    var response = attempt.response();
    if (response == null) {
      return Next.RETRY;
    }
    if (isAbort(response.getError())) {
      budget.onTooLarge();
    }
    if (keys.size() > 1 && isAbort(response.getError())) {
      return Next.SPLIT;
    }
    var errors = errors(response.hasError() ? response.getError() : null, response.getPairsList());
    if (!errors.isEmpty()) {
      resolveLocks(errors, sender.backoff(), deadline);
      return Next.RETRY;
    }
    budget.charge(response);
    deadline.addProgress(response.getSerializedSize());
    response.getPairsList().forEach(pair -> found.put(pair.getKey(), pair.getValue()));
    return Next.DONE;
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive, empty for no end).
  public List<KvPair> scan(ByteString from, ByteString to, int limit) {
    return scan(from, to, limit, false);
  }

  /// The first `limit` pairs of that range; with `reverse` the last ones, in descending order.
  public List<KvPair> scan(ByteString from, ByteString to, int limit, boolean reverse) {
    var cursor = cursor(from, to, reverse);
    return ScanPage.readAll(cursor, limit, count -> scanPage(cursor, count));
  }

  ScanCursor cursor(ByteString from, ByteString to, boolean reverse) {
    return new ScanCursor(sender.codec(), from, to, reverse);
  }

  /// Reads up to `limit` pairs at a cursor, which it does not move.
  public ScanPage scanPage(ScanCursor at, int limit) {
    var deadline = sender.deadlineIn(timeout);
    var page = new SnapshotScan(this, sender, mode, deadline).read(at.copy(), limit);
    checkSafePoint(deadline);
    return page;
  }

  /// Throws if the timestamp is below the GC safe point. Call it after reading, since GC may run
  /// during the read.
  void checkSafePoint(CallDeadline deadline) {
    if (sender.nanos() - gcSafeUntilNanos >= 0
        && Long.compareUnsigned(timestamp, sender.safePoint(deadline)) < 0) {
      throw new RejectedException(
          "timestamp "
              + Long.toUnsignedString(timestamp)
              + TikvErrorTexts.BELOW_SAFE_POINT
              + "; start a new transaction, or raise gc-life-time in PD",
          null);
    }
  }

  /// Whether the response may have been too large, for which there is no specific error.
  static boolean isAbort(KeyError error) {
    return !error.getAbort().isEmpty();
  }

  static List<KeyError> errors(@Nullable KeyError requestError, List<KvPair> pairs) {
    var errors = new ArrayList<KeyError>();
    if (requestError != null) {
      errors.add(requestError);
    }
    pairs.stream().filter(KvPair::hasError).map(KvPair::getError).forEach(errors::add);
    return errors;
  }

  Context.Builder withKnownLocks(Context.Builder context) {
    return resolvedLocks.isEmpty() && committedLocks.isEmpty()
        ? context
        : context
            .addAllResolvedLocks(bypassedIn(context.getRegionId(), resolvedLocks))
            .addAllCommittedLocks(bypassedIn(context.getRegionId(), committedLocks));
  }

  private List<Long> bypassedIn(long region, Set<Long> startTimestamps) {
    return startTimestamps.stream()
        .filter(ts -> regionsOfDead.getOrDefault(ts, Set.of(region)).contains(region))
        .toList();
  }

  /// Checks the youngest holder first: a validation fails on it, and it tends to finish last. Stops
  /// after a wait or a growing number of checks, since most other locks are gone by then.
  void resolveLocks(List<KeyError> errors, Backoff backoff, CallDeadline deadline) {
    var locks = new ArrayList<LockInfo>();
    for (var error : errors) {
      if (!error.hasLocked()) {
        throw new RejectedException("cannot read: " + KeyErrorMapper.format(error), null);
      }
      long startTs = error.getLocked().getLockVersion();
      boolean isKnown = resolvedLocks.contains(startTs) || committedLocks.contains(startTs);
      if (!isKnown || regionsOfDead.containsKey(startTs)) {
        locks.add(error.getLocked());
      }
    }
    var holders = new ArrayList<>(TxnLocks.byTransaction(locks));
    holders.sort(Comparator.comparingLong(TxnLocks::startTs).reversed());
    int checks = CHECKS_FIRST + resolvedLocks.size() + committedLocks.size();
    for (var txn : Iterables.limit(holders, checks)) {
      var status = resolver.resolveForRead(txn, timestamp, deadline);
      if (status instanceof TxnStatus.Alive alive) {
        beforeWait.accept(txn.checked());
        sender.sleepBeforeRetry(untilExpiry(backoff.next(), alive.remainingTtl()), deadline);
        return;
      }
      boolean isVisible = false;
      if (status instanceof TxnStatus.Decided decided) {
        isVisible = decided.isVisibleAt(timestamp);
        if (regionsOfDead.containsKey(txn.startTs())
            || txn.mayHaveMore(decided.commitTs(), timestamp)) {
          var location = sender.locate(sender.codec().toStored(txn.checked().getKey()), deadline);
          regionsOfDead
              .computeIfAbsent(txn.startTs(), unused -> new ConcurrentSkipListSet<>())
              .add(location.region().getId());
        }
      }
      (isVisible ? committedLocks : resolvedLocks).add(txn.startTs());
    }
  }

  /// Shortens `delay` so that it ends when a lock expires, unless that has already happened.
  private static Duration untilExpiry(Duration delay, Duration remainingTtl) {
    return remainingTtl.isZero() || delay.compareTo(remainingTtl) < 0 ? delay : remainingTtl;
  }
}
