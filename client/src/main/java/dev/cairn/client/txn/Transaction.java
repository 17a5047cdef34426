package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.channel.Backoff;
import dev.cairn.net.channel.Deadline;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import org.jspecify.annotations.Nullable;

/// A transaction with snapshot isolation. It reads what was committed at its start, plus its own
/// writes, and commits atomically. It is rolled back if another transaction commits one of its
/// written keys first.
///
/// The start ts is obtained on the first request to the cluster, at the latest in [#commit]. A
/// write-only transaction therefore retries write conflicts automatically with a new start ts.
///
/// Two transactions that each read what the other writes may both commit (write skew). To prevent
/// that, read with [#lock].
///
/// A read that times out throws [CairnException]. Not thread-safe; end it with [#commit] or
/// [#rollback].
public final class Transaction {
  private static final int OPENING_KEYS_MAX = 64;
  private static final long OPENING_BYTES_MAX = 64 << 10;

  private final Regions regions;
  private final LockResolver resolver;
  private final TxnConfig config;
  private final TreeMap<ByteString, Mutation> written =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private @Nullable Beginning beginning;
  private boolean ended;

  /// The state of a transaction that has a start ts.
  private record Beginning(Snapshot snapshot, Pulse pulse, PessimisticLocks locks) {}

  Transaction(Regions regions, LockResolver resolver, TxnConfig config) {
    this.regions = regions;
    this.resolver = resolver;
    this.config = config;
  }

  private Beginning begun() {
    return begun(regions.within(config.patience()));
  }

  private Beginning begun(Deadline deadline) {
    var known = beginning;
    if (known != null) {
      return known;
    }
    return begin(regions.timestamp(deadline));
  }

  private Beginning begin(long startTs) {
    var pulse = new Pulse(regions, config.lockTime(), startTs);
    var begun =
        new Beginning(
            new Snapshot(regions, resolver, config.patience(), startTs, Snapshot.YOUTH),
            pulse,
            new PessimisticLocks(regions, resolver, pulse, startTs));
    beginning = begun;
    return begun;
  }

  /// Returns the start ts, getting one from PD if necessary.
  public long startTs() {
    return begun().snapshot().timestamp();
  }

  /// Returns the value of a key, or empty if it does not exist.
  public Optional<ByteString> get(ByteString key) {
    var own = written.get(key);
    return own == null ? begun().snapshot().get(key) : value(own);
  }

  /// Returns the values of the keys that exist; faster than separate gets.
  public Map<ByteString, ByteString> getAll(Collection<ByteString> keys) {
    var others = keys.stream().filter(key -> !written.containsKey(key)).toList();
    var found = new HashMap<>(begun().snapshot().getAll(others));
    for (var key : keys) {
      var own = written.get(key);
      if (own != null) {
        value(own).ifPresent(value -> found.put(key, value));
      }
    }
    return found;
  }

  private static Optional<ByteString> value(Mutation own) {
    return own.getOp() == Op.Put ? Optional.of(own.getValue()) : Optional.empty();
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive, empty for no end).
  public List<KvPair> scan(ByteString from, ByteString to, int limit) {
    var own = to.isEmpty() ? written.tailMap(from, true) : written.subMap(from, true, to, false);
    if (own.isEmpty()) {
      return begun().snapshot().scan(from, to, limit);
    }
    var found = new TreeMap<ByteString, KvPair>(ByteString.unsignedLexicographicalComparator());
    // Each buffered write hides at most one pair.
    int wanted = (int) Math.min(Integer.MAX_VALUE, (long) limit + own.size());
    begun().snapshot().scan(from, to, wanted).forEach(pair -> found.put(pair.getKey(), pair));
    // If the scan hit its limit, unread pairs may follow, so merge only up to its last key.
    var seen = found.size() < wanted ? own : own.headMap(found.lastKey(), true);
    seen.forEach((key, mutation) -> {
      if (mutation.getOp() == Op.Put) {
        found.put(key, KvPair.newBuilder().setKey(key).setValue(mutation.getValue()).build());
      } else {
        found.remove(key);
      }
    });
    return found.values().stream().limit(limit).toList();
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
    written.put(mutation.getKey(), mutation);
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
    return keys.isEmpty()
        ? new LockOutcome.Locked(Map.of())
        : begun().locks().lock(List.copyOf(keys), regions.within(config.patience()));
  }

  /// Commits all writes atomically. For a transaction that only locked keys, this verifies that no
  /// other transaction wrote them meanwhile.
  public CommitOutcome commit() {
    checkOpen();
    boolean beginsNow = beginning == null;
    var deadline = regions.within(config.patience());
    var backoff = regions.backoff();
    var attempt = attempt(beginsNow, deadline);
    while (beginsNow && attempt.isOvertaken() && hasTime(backoff, deadline)) {
      // It has read nothing, so it can restart with a new start ts.
      beginning = null;
      attempt = attempt(true, deadline);
    }
    return attempt.outcome();
  }

  /// Backs off, then returns whether there is time for another attempt.
  private boolean hasTime(Backoff backoff, Deadline deadline) {
    try {
      regions.pause(backoff.next(), deadline);
    } catch (CairnException _) {
      return false;
    }
    return !deadline.expired();
  }

  /// @param isOvertaken whether it failed on a write conflict that a new start ts would avoid
  private record Attempt(CommitOutcome outcome, boolean isOvertaken) {}

  private Attempt attempt(boolean beginsNow, Deadline deadline) {
    Committer committer;
    try {
      if (beginsNow && isSmall()) {
        committer =
            Committer.open(
                regions, written.keySet(), startTs -> committer(begin(startTs), true), deadline);
      } else {
        var begun = begun(deadline);
        if (written.isEmpty() && begun.locks().held().isEmpty()) {
          rollback();
          return new Attempt(new CommitOutcome.Committed(startTs()), false);
        }
        // Below the safe point, GC may have removed a conflicting delete.
        begun.snapshot().checkWhole(deadline);
        committer = committer(begun, beginsNow);
      }
    } catch (CairnException late) {
      rollback();
      return new Attempt(new CommitOutcome.RolledBack(String.valueOf(late.getMessage())), false);
    }
    ended = true;
    var begun = begun(deadline);
    try {
      var outcome = committer.run(deadline);
      if (!(outcome instanceof CommitOutcome.RolledBack)) {
        return new Attempt(outcome, false);
      }
      var doubt = committer.hasLostAnswers() ? doubt(begun.snapshot(), deadline) : null;
      return doubt == null
          ? new Attempt(outcome, committer.isOvertaken())
          : new Attempt(doubt, false);
    } finally {
      begun.pulse().end();
    }
  }

  /// Whether it is small enough to prewrite on the thread that delivers timestamps to all callers.
  private boolean isSmall() {
    return !written.isEmpty()
        && written.size() <= OPENING_KEYS_MAX
        && written.values().stream().mapToLong(Mutation::getSerializedSize).sum()
            <= OPENING_BYTES_MAX;
  }

  private Committer committer(Beginning begun, boolean beginsNow) {
    return new Committer(regions, resolver, config, begun.pulse(), draft(begun, beginsNow));
  }

  /// A store would report a commit whose response was lost, unless GC has removed it. Returns an
  /// unknown outcome in that case, otherwise null.
  private static CommitOutcome.@Nullable Unknown doubt(Snapshot beginning, Deadline deadline) {
    try {
      beginning.checkWhole(deadline);
      return null;
    } catch (CairnException gone) {
      return new CommitOutcome.Unknown(String.valueOf(gone.getMessage()));
    }
  }

  private Draft draft(Beginning begun, boolean beginsNow) {
    var locks = begun.locks();
    long startTs = begun.snapshot().timestamp();
    var primary = locks.primary();
    if (primary == null) {
      return new Draft(startTs, beginsNow, written, written.firstKey(), Set.of(), 0);
    }
    var mutations = new TreeMap<>(written);
    // Keys that were only locked stay locked until the commit.
    for (var key : locks.held()) {
      mutations.computeIfAbsent(key, Transaction::lockOnly);
    }
    mutations.computeIfAbsent(primary, Transaction::lockOnly);
    return new Draft(startTs, beginsNow, mutations, primary, locks.held(), locks.forUpdateTs());
  }

  private static Mutation lockOnly(ByteString key) {
    return Mutation.newBuilder().setOp(Op.Lock).setKey(key).build();
  }

  /// Ends it without a trace.
  public void rollback() {
    if (!ended) {
      ended = true;
      if (beginning != null) {
        beginning.pulse().end();
        beginning.locks().release(regions.within(config.patience()));
      }
    }
  }
}
