package dev.cairn.client.txn;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import dev.cairn.base.admission.AdmissionQueue;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.rpc.channel.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import org.jspecify.annotations.Nullable;

/// A transaction with snapshot isolation. This class takes it through its life: it decides when to
/// start, lock, commit and restart, and leaves the requests to [Snapshot], [PessimisticLocker] and
/// [Committer].
///
/// It reads what was committed at its start, plus its own writes, and commits atomically. It is
/// rolled back if another transaction commits one of its written keys first.
///
/// The start ts is obtained on the first request to the cluster, at the latest in [#commit]. A
/// write-only transaction therefore retries write conflicts automatically with a new start ts.
///
/// Two transactions that each read what the other writes may both commit (write skew). To prevent
/// that, read with [#lock], or use [TxnClient#beginSerializable].
///
/// A read that times out throws [CairnException]. Not thread-safe; end it with [#commit] or
/// [#rollback].
public final class Transaction {
  /// Speculative locks last for one in this many parts of the timeout or the lock TTL.
  private static final int SPECULATION_DIVISOR = 4;

  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final TxnConfig config;
  private final HotKeys hotKeys;
  private final TreeMap<ByteString, Mutation> writeBuffer =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final LockWaitLimit lockWaits = new LockWaitLimit();

  /// Null unless the transaction is serializable.
  private final @Nullable RecordedReads reads;

  private @Nullable StartedState state;
  private @Nullable LockEscalation escalation;
  private @Nullable EarlyLocks earlyLocks;
  private boolean hasExplicitLocks;
  private boolean ended;
  private @Nullable ByteString largeValueKey;

  /// Whether it got its start ts without a key, and so has not waited at any store.
  private boolean needsAdmission;

  /// The state of a transaction that has a start ts.
  private record StartedState(
      Snapshot snapshot, TxnHeartbeater heartbeater, PessimisticLocker locks) {}

  Transaction(
      RegionRequestSender sender,
      LockResolver resolver,
      TxnConfig config,
      HotKeys hotKeys,
      @Nullable RecordedReads reads) {
    this.sender = sender;
    this.resolver = resolver;
    this.config = config;
    this.hotKeys = hotKeys;
    this.reads = reads;
  }

  /// Once `time` has passed, a call fails instead of waiting for another transaction's lock.
  public void limitLockWaits(Duration time) {
    lockWaits.set(sender.deadlineIn(time));
  }

  /// Makes this one of the attempts that share `attempts`.
  public void join(LockEscalation attempts) {
    escalation = attempts;
    lockWaits.setAttemptsEnd(attempts.deadline());
  }

  /// Takes the [EarlyLocks], if any are needed and nothing has been read yet. Roll back if it
  /// throws.
  public void lockContendedKeys(Collection<ByteString> aboutToRead) {
    if (state == null && escalation != null) {
      lockContendedKeys(escalation, aboutToRead, sender.deadlineIn(config.timeout()));
      if (earlyLocks != null) {
        scheduleExpiry(earlyLocks, escalation);
      }
    }
  }

  /// The application may wait for another writer of the keys, such as a nested transaction.
  private void scheduleExpiry(EarlyLocks locks, LockEscalation attempts) {
    var started = ensureStarted(null);
    if (locks.speculatesOn(attempts::isSpeculationSuspended)) {
      // Otherwise each call in the queue would delay that writer in turn.
      expire(locks, started);
      return;
    }
    var time =
        attempts.isSpeculative()
            ? Comparators.min(config.timeout(), config.lockTtl()).dividedBy(SPECULATION_DIVISOR)
            : config.timeout().dividedBy(2);
    sender.repeatInBackground(time, locks::mayExpire, () -> expire(locks, started));
  }

  private void expire(EarlyLocks locks, StartedState started) {
    if (locks.tryExpire()) {
      releaseLocks(started);
    }
  }

  private void lockContendedKeys(
      LockEscalation attempts, Collection<ByteString> firstKeys, CallDeadline deadline) {
    var keys = attempts.keysToLock(firstKeys);
    if (!keys.isEmpty()) {
      var started = ensureStarted(keys.get(0), deadline);
      earlyLocks = new EarlyLocks(started.locks(), attempts, started.snapshot(), keys);
      writeBuffer.keySet().forEach(earlyLocks::markNeeded);
      earlyLocks.acquire(deadline);
    }
  }

  private Snapshot snapshot(@Nullable ByteString firstKey) {
    return earlyLocks == null || ended
        ? ensureStarted(firstKey).snapshot()
        : earlyLocks.snapshot(sender.deadlineIn(config.timeout()));
  }

  private StartedState ensureStarted(@Nullable ByteString firstKey) {
    return ensureStarted(firstKey, sender.deadlineIn(config.timeout()));
  }

  private StartedState ensureStarted(@Nullable ByteString firstKey, CallDeadline deadline) {
    var current = state;
    if (current != null) {
      if (needsAdmission && firstKey != null) {
        sender.admitTransaction(firstKey, deadline).release(AdmissionQueue.Result.OTHER);
        needsAdmission = false;
      }
      return current;
    }
    needsAdmission = firstKey == null;
    return begin(sender.startTimestamp(firstKey, deadline));
  }

  private StartedState begin(long startTs) {
    var heartbeater = new TxnHeartbeater(sender, config.lockTtl(), startTs);
    var started =
        new StartedState(
            new Snapshot(
                sender,
                resolver,
                config.timeout(),
                startTs,
                Snapshot.GC_LIFE_TIME_MIN,
                lock -> lockWaits.check(lock.getKey())),
            heartbeater,
            new PessimisticLocker(
                sender, resolver, heartbeater, startTs, lockWaits, reads == null));
    state = started;
    return started;
  }

  /// Returns the timestamp of its snapshot, getting one from PD if necessary.
  public long startTs() {
    return snapshot(null).timestamp();
  }

  /// Returns the value of a key, or empty if it does not exist.
  public Optional<ByteString> get(ByteString key) {
    var buffered = writeBuffer.get(key);
    if (buffered != null) {
      return value(buffered);
    }
    var value =
        earlyLocks != null && earlyLocks.hasValueOf(key)
            ? earlyLocks.readLastValue()
            : snapshot(key).get(key);
    if (reads != null) {
      reads.addKey(key, value.orElse(null));
    }
    return value;
  }

  /// Returns the values of the keys that exist; faster than separate gets.
  public Map<ByteString, ByteString> getAll(Collection<ByteString> keys) {
    var others = keys.stream().filter(key -> !writeBuffer.containsKey(key)).toList();
    var found = readAll(others);
    if (reads != null) {
      for (var key : others) {
        reads.addKey(key, found.get(key));
      }
    }
    for (var key : keys) {
      var buffered = writeBuffer.get(key);
      if (buffered != null) {
        value(buffered).ifPresent(value -> found.put(key, value));
      }
    }
    return found;
  }

  private Map<ByteString, ByteString> readAll(List<ByteString> keys) {
    if (earlyLocks == null || !keys.stream().allMatch(earlyLocks::hasValueOf)) {
      return new HashMap<>(snapshot(keys.isEmpty() ? null : keys.get(0)).getAll(keys));
    }
    var found = new HashMap<ByteString, ByteString>();
    for (var key : keys) {
      earlyLocks.readLastValue().ifPresent(value -> found.put(key, value));
    }
    return found;
  }

  private static Optional<ByteString> value(Mutation buffered) {
    return buffered.getOp() == Op.Put ? Optional.of(buffered.getValue()) : Optional.empty();
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive, empty for no end).
  public List<KvPair> scan(ByteString from, ByteString to, int limit) {
    return scan(from, to, limit, false);
  }

  /// The first `limit` pairs of that range; with `reverse` the last ones, in descending order.
  public List<KvPair> scan(ByteString from, ByteString to, int limit, boolean reverse) {
    var cursor = new ScanCursor(sender.codec(), from, to, reverse);
    return ScanPage.readAll(cursor, limit, count -> scanPage(writeBuffer, cursor, count));
  }

  /// Like [Snapshot#scanPage], with `changes` in place of its buffered writes.
  public ScanPage scanPage(NavigableMap<ByteString, Mutation> changes, ScanCursor at, int limit) {
    var overlay = new ScanOverlay(changes, at, limit);
    var fetched = snapshot(at.low()).scanPage(at, overlay.fetchLimit());
    var page = overlay.merge(fetched);
    if (reads != null) {
      reads.addScan(at.low(), at.high(), at.isReverse(), page.resumeAfter(), fetched.pairs());
    }
    return page;
  }

  /// A view of its buffered writes in a range.
  public NavigableMap<ByteString, Mutation> writesWithin(ByteString from, ByteString to) {
    return Collections.unmodifiableNavigableMap(ScanOverlay.within(writeBuffer, from, to));
  }

  /// Buffers a write, which other transactions see only after the commit.
  public void put(ByteString key, ByteString value) {
    write(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(value).build());
  }

  /// Deletes a key if it exists.
  public void delete(ByteString key) {
    write(Mutation.newBuilder().setOp(Op.Del).setKey(key).build());
  }

  private void write(Mutation mutation) {
    checkOpen();
    if (writeBuffer.put(mutation.getKey(), mutation) == null) {
      sender.addProgress(mutation.getSerializedSize());
    }
    if (mutation.getValue().size() >= CallLimiter.LARGE_VALUE_BYTES) {
      largeValueKey = mutation.getKey();
    }
    if (earlyLocks != null) {
      earlyLocks.markNeeded(mutation.getKey());
      if (hasExplicitLocks && earlyLocks.areAllNeeded()) {
        // The commit reports an expiry that has already happened.
        var unused = earlyLocks.tryKeep();
      }
    }
  }

  private void checkOpen() {
    if (ended) {
      throw new IllegalStateException("the transaction has ended");
    }
  }

  /// Locks the keys pessimistically until the transaction ends and returns their latest values.
  /// Waits for conflicting locks.
  public LockOutcome lock(List<ByteString> keys) {
    checkOpen();
    // A failure to get the start ts is thrown, as by a read.
    if (!keys.isEmpty()) {
      var unused = ensureStarted(keys.get(0));
    }
    try {
      return new LockOutcome.Locked(lockOrThrow(keys));
    } catch (CairnException failure) {
      return new LockOutcome.Refused(String.valueOf(failure.getMessage()));
    }
  }

  /// Like [#lock], but a failure is one of the exceptions of [dev.cairn.client.error].
  public Map<ByteString, ByteString> lockOrThrow(List<ByteString> keys) {
    checkOpen();
    var deadline = sender.deadlineIn(config.timeout());
    if (keys.isEmpty()) {
      return Map.of();
    }
    if (earlyLocks != null) {
      keys.forEach(earlyLocks::markNeeded);
      // A guess must not put the application's own locks at risk of expiry.
      if (earlyLocks.speculatesOn(earlyLocks::isUnneeded)) {
        expire(earlyLocks, ensureStarted(null));
      }
      earlyLocks.keep();
    }
    hasExplicitLocks = true;
    boolean isStartTsNew = state == null;
    try {
      return ensureStarted(keys.get(0), deadline)
          .locks()
          .lock(List.copyOf(keys), isStartTsNew, deadline);
    } finally {
      if (earlyLocks != null && escalation != null && !earlyLocks.areAllNeeded()) {
        earlyLocks.allowExpiry();
        scheduleExpiry(earlyLocks, escalation);
      }
    }
  }

  /// Commits all writes atomically. For a transaction that only locked keys, this verifies that no
  /// other transaction wrote them meanwhile.
  public CommitOutcome commit() {
    return commitWithRetries().outcome();
  }

  /// Like [#commit], but returns the commit ts or throws one of the exceptions of
  /// [dev.cairn.client.error].
  public long commitOrThrow() {
    var attempt = commitWithRetries();
    if (attempt.outcome() instanceof CommitOutcome.Committed committed) {
      return committed.commitTs();
    }
    var cause = Invariant.present(attempt.failure(), "the cause of a failed commit");
    if (attempt.outcome() instanceof CommitOutcome.Undetermined) {
      throw new UndeterminedException(
          "the transaction may or may not have committed: " + cause.getMessage(), cause);
    }
    throw cause;
  }

  private CommitAttempt commitWithRetries() {
    checkOpen();
    boolean startedAtCommit = state == null;
    var deadline = sender.deadlineIn(config.timeout());
    deadline.beginCommit();
    // The progress of an attempt must not extend the time for further ones.
    var attemptsEnd = sender.deadlineIn(deadline.remaining());
    var backoff = sender.backoff();
    var attempts =
        escalation != null
            ? escalation
            : new LockEscalation(hotKeys, Transaction.class, attemptsEnd);
    var attempt = tryCommitInTurn(startedAtCommit, attempts, deadline);
    while (startedAtCommit
        && attempt.hasWriteConflict()
        && !attempts.hasTimedOut()
        && backOff(backoff, attemptsEnd)) {
      // It has read nothing, so it can restart with a new start ts.
      state = null;
      earlyLocks = null;
      ended = false;
      attempt = tryCommitInTurn(true, attempts, deadline);
    }
    return attempt;
  }

  /// Backs off, then returns whether there is time for another attempt.
  private boolean backOff(Backoff backoff, CallDeadline deadline) {
    try {
      sender.sleepBeforeRetry(backoff.next(), deadline);
    } catch (CairnException unused) {
      return false;
    }
    return !deadline.expired();
  }

  /// @param hasWriteConflict whether it failed on a write conflict that a new start ts would avoid
  /// @param failure null if it committed
  private record CommitAttempt(
      CommitOutcome outcome, boolean hasWriteConflict, @Nullable CairnException failure) {}

  private CommitAttempt failBeforePrewrite(CairnException error) {
    rollback();
    return new CommitAttempt(
        new CommitOutcome.RolledBack(String.valueOf(error.getMessage())),
        error instanceof ConflictException,
        error);
  }

  /// Commits of large values take turns, or all would time out together.
  private CommitAttempt tryCommitInTurn(
      boolean startedAtCommit, LockEscalation attempts, CallDeadline deadline) {
    if (largeValueKey == null) {
      return tryCommit(startedAtCommit, attempts, deadline);
    }
    boolean hasLocks = earlyLocks != null || (state != null && !state.locks().held().isEmpty());
    AdmissionQueue.Permit turn;
    try {
      turn = sender.admitLargeCommit(largeValueKey, hasLocks, deadline);
    } catch (CairnException refusal) {
      return failBeforePrewrite(refusal);
    }
    var result = AdmissionQueue.Result.OTHER;
    try {
      var attempt = tryCommit(startedAtCommit, attempts, deadline);
      result = attempt.failure() == null ? AdmissionQueue.Result.SERVED : result;
      return attempt;
    } finally {
      turn.release(result);
    }
  }

  private CommitAttempt tryCommit(
      boolean startedAtCommit, LockEscalation attempts, CallDeadline deadline) {
    Committer committer;
    try {
      if (startedAtCommit && !writeBuffer.isEmpty()) {
        lockContendedKeys(attempts, writeBuffer.keySet(), deadline);
      }
      if (earlyLocks != null) {
        if (hasExplicitLocks || !writeBuffer.isEmpty()) {
          earlyLocks.keep();
        }
        earlyLocks.beforeCommit(writeBuffer.keySet(), deadline);
      }
      if (state == null && InlinePrewrite.accepts(writeBuffer.values())) {
        // Fail on this thread, not on the one that receives the timestamp.
        var unused = PrimaryKeys.choose(writeBuffer.keySet());
        committer =
            new InlinePrewrite(startTs -> committer(begin(startTs), true))
                .send(sender, writeBuffer.keySet(), deadline);
      } else {
        var started =
            ensureStarted(writeBuffer.isEmpty() ? null : writeBuffer.firstKey(), deadline);
        if (writeBuffer.isEmpty() && (!hasExplicitLocks || started.locks().held().isEmpty())) {
          rollback();
          long readTs = earlyLocks == null ? startTs() : earlyLocks.readTs();
          return new CommitAttempt(new CommitOutcome.Committed(readTs), false, null);
        }
        // Below the safe point, GC may have removed a conflicting delete.
        started.snapshot().checkSafePoint(deadline);
        committer = committer(started, startedAtCommit);
      }
    } catch (CairnException error) {
      return failBeforePrewrite(error);
    }
    ended = true;
    var started = ensureStarted(null, deadline);
    try {
      var outcome = committer.run(deadline);
      if (outcome instanceof CommitOutcome.Committed) {
        return new CommitAttempt(outcome, false, null);
      }
      var tracker = committer.tracker();
      attempts.onKeyError(tracker.refusal());
      attempts.onReadConflict(reads == null ? null : reads.lastConflict());
      // The loss of an early lock is a conflict too.
      boolean isConflict =
          tracker.hasWriteConflict()
              || (earlyLocks != null && tracker.failure() instanceof ConflictException);
      boolean isRolledBack = outcome instanceof CommitOutcome.RolledBack;
      var undetermined =
          isRolledBack && tracker.hasPrewriteInDoubt()
              ? undeterminedIfBelowSafePoint(started.snapshot(), deadline)
              : null;
      return undetermined != null
          ? undetermined
          : new CommitAttempt(outcome, isRolledBack && isConflict, tracker.failure());
    } finally {
      started.heartbeater().stop();
    }
  }

  /// A store would report a commit whose response was lost, unless GC has removed it. Returns an
  /// undetermined outcome in that case, otherwise null.
  private static @Nullable CommitAttempt undeterminedIfBelowSafePoint(
      Snapshot startSnapshot, CallDeadline deadline) {
    try {
      startSnapshot.checkSafePoint(deadline);
      return null;
    } catch (CairnException error) {
      return new CommitAttempt(
          new CommitOutcome.Undetermined(String.valueOf(error.getMessage())), false, error);
    }
  }

  private Committer committer(StartedState started, boolean startedAtCommit) {
    var locks = started.locks();
    long startTs = started.snapshot().timestamp();
    var primary = locks.primary();
    var mutations = writeBuffer;
    var held = CommitPlan.Locks.NONE;
    Set<ByteString> checkedByPrewrite = writeBuffer.keySet();
    if (primary == null) {
      primary = PrimaryKeys.choose(writeBuffer.keySet());
    } else {
      mutations = new TreeMap<>(writeBuffer);
      // Keys that were only locked stay locked until the commit.
      for (var key : locks.held()) {
        mutations.computeIfAbsent(key, Transaction::lockOnly);
      }
      mutations.computeIfAbsent(primary, Transaction::lockOnly);
      held = locks.forCommit();
      // A key may have changed between its read and an explicit lock, which the prewrite does not
      // check.
      checkedByPrewrite = hasExplicitLocks ? Set.of() : mutations.keySet();
    }
    var plan =
        new CommitPlan(
            startTs,
            startedAtCommit,
            mutations,
            primary,
            held,
            validator(startTs, checkedByPrewrite),
            lockWaits,
            this::isHot,
            CommitPlan.needsSeveralPrewrites(mutations, primary));
    return new Committer(sender, resolver, config, started.heartbeater(), plan);
  }

  private boolean isHot(ByteString key) {
    return escalation != null && escalation.isHot(key);
  }

  /// Null if no read needs validation.
  private @Nullable ReadValidator validator(long startTs, Set<ByteString> checkedByPrewrite) {
    if (reads == null) {
      return null;
    }
    reads.removeKeys(checkedByPrewrite);
    return reads.isEmpty() ? null : new ReadValidator(sender, resolver, startTs, reads, lockWaits);
  }

  private static Mutation lockOnly(ByteString key) {
    return Mutation.newBuilder().setOp(Op.Lock).setKey(key).build();
  }

  /// Discards its writes and releases its locks.
  public void rollback() {
    if (!ended) {
      ended = true;
      if (state != null && (earlyLocks == null || earlyLocks.tryKeep())) {
        releaseLocks(state);
      }
    }
  }

  private void releaseLocks(StartedState started) {
    started.heartbeater().stop();
    started.locks().release(config.timeout());
  }
}
