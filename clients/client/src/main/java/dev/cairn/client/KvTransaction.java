package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.CallRunner.Lane;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.LockEscalation;
import dev.cairn.client.txn.ScanOverlay;
import dev.cairn.client.txn.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import org.jspecify.annotations.Nullable;

/// A transaction. It sees its own writes, which are buffered in memory and committed atomically.
/// Not thread-safe: wait for an asynchronous call before making the next. Closing it rolls it back
/// unless it has been committed.
///
/// | operation | optimistic | pessimistic |
/// |---|---|---|
/// | `get`, `batchGet` | reads the snapshot | locks the keys and reads their latest values |
/// | `getForUpdate` | locks the key and reads its latest value | the same |
/// | `scan` | reads the snapshot, and the latest values of locked keys | the same |
/// | `put`, `delete` | conflicts at commit if the key changed after the snapshot | locks the key |
///
/// The snapshot is taken at the first read. After a scan, a pessimistic transaction writes unlocked
/// keys optimistically, so that it cannot overwrite a change that the scan missed.
///
/// Snapshot reads allow write skew: two transactions that each read what the other writes may both
/// commit. To prevent that, lock the keys or use [Transactions#beginSerializable].
public final class KvTransaction extends KvReader implements AutoCloseable {
  private final Transaction transaction;
  private final boolean isPessimistic;

  /// The current values of the keys that it has locked or written; empty for a missing key.
  private final Map<ByteString, Optional<ByteString>> ownValues = new HashMap<>();

  /// The values that its locked keys had when it locked them. Scans return these: a write to a
  /// locked key has no conflict check, so one based on the snapshot could lose an update.
  private final NavigableMap<ByteString, Mutation> lockedValues =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  private boolean hasScanned;
  private volatile boolean isFinished;
  private @Nullable RuntimeException failure;

  KvTransaction(TxnContext context, Transaction transaction, boolean isPessimistic) {
    super(context);
    this.transaction = transaction;
    this.isPessimistic = isPessimistic;
  }

  /// The timestamp of its snapshot. Takes the snapshot if that has not happened yet. It is later
  /// than [Change#startTimestamp] if `transact` has taken locks first.
  public long startTimestamp() {
    return call(
        "timestamp",
        () -> {
          lockContendedKeys(List.of());
          return transaction.startTs();
        });
  }

  void join(LockEscalation attempts) {
    transaction.join(attempts);
  }

  /// Must precede every read.
  private void lockContendedKeys(List<ByteString> aboutToRead) {
    var unused =
        failOnError(() -> {
          transaction.lockContendedKeys(aboutToRead);
          return true;
        });
  }

  /// Once `time` has passed from now, a call that would wait for another transaction's lock throws
  /// `UnavailableException` instead. That includes the commit, unless a lost response has left its
  /// outcome unknown. The client's timeout still limits each call.
  public void limitLockWaits(Duration time) {
    checkUsable();
    Durations.check("time", time);
    transaction.limitLockWaits(time);
  }

  /// Locks a key until the transaction ends, and returns its latest value. Waits for the lock of
  /// another transaction. A failure, such as `DeadlockException`, rolls the transaction back.
  public Optional<byte[]> getForUpdate(byte[] key) {
    return getForUpdate(key(key)).map(ByteString::toByteArray);
  }

  /// Like [#getForUpdate(byte[])], in UTF-8.
  public Optional<String> getForUpdate(String key) {
    return getForUpdate(key(key)).map(value -> Bytes.text(value, "value"));
  }

  private Optional<ByteString> getForUpdate(ByteString key) {
    return Optional.ofNullable(call("txn lock", () -> lock(List.of(key))).get(key));
  }

  /// Sets the value of a key.
  public void put(byte[] key, byte[] value) {
    write(key(key), Bytes.of(value, "value"));
  }

  /// Like [#put(byte[], byte[])], in UTF-8.
  public void put(String key, String value) {
    write(key(key), Bytes.of(value, "value"));
  }

  /// Deletes a key if it exists.
  public void delete(byte[] key) {
    write(key(key), null);
  }

  /// Like [#delete(byte[])], in UTF-8.
  public void delete(String key) {
    write(key(key), null);
  }

  private void write(ByteString key, @Nullable ByteString value) {
    checkUsable();
    // The first lock is on the primary key, which cannot be empty. The commit checks such a write.
    boolean canLock = !key.isEmpty() || !ownValues.isEmpty();
    if (isPessimistic && canLock && !hasScanned && !ownValues.containsKey(key)) {
      var unused = getForUpdate(key);
    }
    ownValues.put(key, Optional.ofNullable(value));
    if (value == null) {
      transaction.delete(key);
    } else {
      transaction.put(key, value);
    }
  }

  /// Commits the writes and returns the commit timestamp. The transaction is finished afterwards,
  /// whatever the result. Only after `UndeterminedException` may a failed commit have taken effect.
  public long commit() {
    checkUsable();
    long timestamp = failOnError(() -> context.call("txn commit", transaction::commitOrThrow));
    isFinished = true;
    return timestamp;
  }

  /// Like [#commit], on a thread of the client.
  public CompletableFuture<Long> commitAsync() {
    checkUsable();
    var commit =
        context
            .calls()
            .submit(
                Lane.COMMIT, null, () -> context.call("txn commit", transaction::commitOrThrow));
    // From here on a close must not roll it back.
    isFinished = true;
    return commit.whenComplete((timestamp, failed) -> transaction.rollback());
  }

  /// Discards the writes and releases the locks. Does nothing if the transaction is finished.
  public void rollback() {
    if (!isFinished) {
      isFinished = true;
      transaction.rollback();
    }
  }

  /// The same as [#rollback].
  @Override
  public void close() {
    rollback();
  }

  @Override
  Map<ByteString, ByteString> read(List<ByteString> keys) {
    if (isPessimistic) {
      return lock(keys);
    }
    lockContendedKeys(keys);
    return withOwnValues(keys, transaction.getAll(othersThanOwn(keys)));
  }

  @Override
  Scan.PageSource startScan(ScanCursor start) {
    var changes = new TreeMap<>(ScanOverlay.within(lockedValues, start.low(), start.high()));
    changes.putAll(transaction.writesWithin(start.low(), start.high()));
    return new Scan.PageSource() {
      @Override
      public List<KvPair> next(ScanCursor cursor, int limit) {
        return call(
                "txn scan",
                () -> {
                  lockContendedKeys(List.of());
                  hasScanned = true;
                  return transaction.scanPage(changes, cursor, limit);
                })
            .consume(cursor);
      }

      // A key that the loop has locked gets its latest value, also within a fetched page.
      @Override
      public @Nullable KvPair current(KvPair fetched) {
        var locked = lockedValues.get(fetched.getKey());
        if (locked == null || changes.containsKey(fetched.getKey())) {
          return fetched;
        }
        return locked.getOp() == Op.Put
            ? fetched.toBuilder().setValue(locked.getValue()).build()
            : null;
      }
    };
  }

  /// A key that was written without a lock stays unlocked: locking it would skip its conflict
  /// check.
  private Map<ByteString, ByteString> lock(List<ByteString> keys) {
    lockContendedKeys(List.of());
    var unlocked = othersThanOwn(keys);
    var latest = failOnError(() -> transaction.lockOrThrow(unlocked));
    for (var key : unlocked) {
      var value = latest.get(key);
      ownValues.put(key, Optional.ofNullable(value));
      var change = Mutation.newBuilder();
      lockedValues.put(
          key,
          (value == null ? change.setOp(Op.Del) : change.setOp(Op.Put).setValue(value)).build());
    }
    return withOwnValues(keys, Map.of());
  }

  private List<ByteString> othersThanOwn(List<ByteString> keys) {
    return keys.stream().filter(key -> !ownValues.containsKey(key)).toList();
  }

  private Map<ByteString, ByteString> withOwnValues(
      List<ByteString> keys, Map<ByteString, ByteString> others) {
    var values = new HashMap<>(others);
    keys.forEach(key ->
        ownValues.getOrDefault(key, Optional.empty()).ifPresent(value -> values.put(key, value)));
    return values;
  }

  private <T> T failOnError(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      failure = e;
      rollback();
      throw e;
    }
  }

  /// The exception that ended the transaction, or null.
  @Nullable RuntimeException failure() {
    return failure;
  }

  /// Whether it has been committed or rolled back.
  public boolean isFinished() {
    return isFinished;
  }

  @Override
  void checkUsable() {
    context.calls().checkOpen();
    if (isFinished) {
      var reason = failure == null ? "it was committed or rolled back" : failure.getMessage();
      throw new IllegalStateException("the transaction is finished: " + reason, failure);
    }
  }
}
