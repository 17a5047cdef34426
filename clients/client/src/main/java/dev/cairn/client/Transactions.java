package dev.cairn.client;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.base.tso.UnixTimes;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.internal.CallRunner.Lane;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.policy.ReadMode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts transactions and snapshots. Thread-safe.

public final class Transactions {

  private final TxnContext context;

  /// Not a public API. Applications use [CairnClient#txn].
  public Transactions(TxnContext context) {
    this.context = context;
  }

  /// Not a public API.
  public TxnContext context() {
    return context;
  }

  /// Begins an optimistic transaction, which detects conflicts when it commits.
  public KvTransaction begin() {
    context.calls().checkOpen();
    return new KvTransaction(context, context.client().begin(), false);
  }

  /// Begins a pessimistic transaction, which locks the keys that it reads or writes. Use it for
  /// keys that many transactions change.
  public KvTransaction beginPessimistic() {
    context.calls().checkOpen();
    return new KvTransaction(context, context.client().begin(), true);
  }

  /// Begins an optimistic transaction whose writes commit only if no key or range that it has read
  /// has changed. That prevents write skew and phantoms. Its reads take no locks, and if it only
  /// reads, it never conflicts.
  public KvTransaction beginSerializable() {
    context.calls().checkOpen();
    return new KvTransaction(context, context.client().beginSerializable(), false);
  }

  /// Runs `body` in an optimistic transaction, commits it and returns the result of `body`.
  ///
  /// After a conflict or deadlock it runs `body` again in a new transaction, until the timeout of
  /// the client has passed. So `body` should have no other effects. Any other exception, including
  /// an undetermined commit, is thrown without a retry. If `body` throws or calls `rollback`,
  /// nothing is committed.
  ///
  /// After repeated conflicts it locks their keys before it takes the snapshot, so that the writers
  /// of a key form a queue. The isolation stays the same.
  public <T extends @Nullable Object> T transact(Function<KvTransaction, T> body) {
    return retryConflicts(this::begin, body.getClass(), body);
  }

  /// Like [#transact], with a pessimistic transaction.
  public <T extends @Nullable Object> T transactPessimistic(Function<KvTransaction, T> body) {
    return retryConflicts(this::beginPessimistic, body.getClass(), body);
  }

  /// Like [#transact], with a serializable transaction.
  public <T extends @Nullable Object> T transactSerializable(Function<KvTransaction, T> body) {
    return retryConflicts(this::beginSerializable, body.getClass(), body);
  }

  /// Like [#transact], on a thread of the client. The client's timeout applies to the whole call,
  /// including the time that `body` takes.
  public <T> CompletableFuture<T> transactAsync(Function<KvTransaction, T> body) {
    return submit(limited -> limited.transact(body));
  }

  /// Like [#transactPessimistic], on a thread of the client.
  public <T> CompletableFuture<T> transactPessimisticAsync(Function<KvTransaction, T> body) {
    return submit(limited -> limited.transactPessimistic(body));
  }

  /// Like [#transactSerializable], on a thread of the client.
  public <T> CompletableFuture<T> transactSerializableAsync(Function<KvTransaction, T> body) {
    return submit(limited -> limited.transactSerializable(body));
  }

  private <T> CompletableFuture<T> submit(Function<Transactions, T> call) {
    var deadline = context.router().deadlineIn(context.timeout());
    return context
        .calls()
        .submit(Lane.NEW, deadline, () -> call.apply(new Transactions(context.within(deadline))));
  }

  /// Like [#transact], for a body without a result.
  public void execute(Consumer<KvTransaction> body) {
    var unused = retryConflicts(this::begin, body.getClass(), withResult(body));
  }

  /// Like [#transactPessimistic], for a body without a result.
  public void executePessimistic(Consumer<KvTransaction> body) {
    var unused = retryConflicts(this::beginPessimistic, body.getClass(), withResult(body));
  }

  /// Like [#transactSerializable], for a body without a result.
  public void executeSerializable(Consumer<KvTransaction> body) {
    var unused = retryConflicts(this::beginSerializable, body.getClass(), withResult(body));
  }

  /// Starts the timeout and the backoff of [#transact], for a framework that begins and commits the
  /// transactions itself.
  public ConflictRetries newRetries() {
    return newRetries(new Object());
  }

  /// Like [#newRetries()]. Calls with an equal `caller`, such as the method that they run, learn
  /// from each other which keys are contended.
  public ConflictRetries newRetries(Object caller) {
    return new ConflictRetries(context, caller);
  }

  private static Function<KvTransaction, Boolean> withResult(Consumer<KvTransaction> body) {
    return transaction -> {
      body.accept(transaction);
      return true;
    };
  }

  private <T extends @Nullable Object> T retryConflicts(
      Supplier<KvTransaction> begin, Object caller, Function<KvTransaction, T> body) {
    var retries = newRetries(caller);
    while (true) {
      var transaction = begin.get();
      retries.attach(transaction);
      try (transaction) {
        T result = body.apply(transaction);
        commitUnlessFinished(transaction);
        return result;
      } catch (ConflictException | DeadlockException e) {

        // The conflict of another transaction in `body` says nothing about this one.
        if (!e.equals(transaction.failure()) || !retries.awaitNextAttempt()) {
          throw e;
        }
      }
    }
  }

  private static void commitUnlessFinished(KvTransaction transaction) {
    var swallowed = transaction.failure();
    if (swallowed != null) {
      throw swallowed;
    }
    if (!transaction.isFinished()) {
      transaction.commit();
    }
  }

  /// Returns a new timestamp from PD, greater than that of every earlier commit. Its upper 46 bits
  /// are Unix milliseconds.
  public long timestamp() {
    return context.call("timestamp", context.client()::now);
  }

  /// Returns a snapshot of everything committed so far.
  public KvSnapshot snapshot() {
    return new KvSnapshot(
        context, context.call("timestamp", () -> context.client().ago(Duration.ZERO)));
  }

  /// Returns a snapshot at an earlier commit timestamp or result of [#timestamp].
  public KvSnapshot snapshotAt(long timestamp) {
    context.calls().checkOpen();
    if (Timestamps.physicalMillis(timestamp) == 0 || timestamp < 0) {
      throw new IllegalArgumentException(timestamp + " is not a timestamp from PD");
    }
    long now = timestamp();
    // A cluster whose clock was never set has such timestamps itself.
    if (!UnixTimes.resembles(now)) {
      UnixTimes.refuse(timestamp);
    }
    // Later commits could still appear in such a snapshot.
    if (timestamp > now) {
      throw new IllegalArgumentException("the timestamp " + timestamp + " is in the future");
    }
    return new KvSnapshot(context, context.client().at(timestamp));
  }

  /// Returns a snapshot of `staleness` ago that any replica can serve; see [ReadMode#STALE].
  public KvSnapshot staleSnapshot(Duration staleness) {
    Durations.check("staleness", staleness);
    return new KvSnapshot(context, context.call("timestamp", () -> context.client().ago(staleness)))
        .withReadMode(ReadMode.STALE);
  }

  /// Not a public API. Asks PD whether GC has passed a timestamp.
  public boolean isBelowSafePoint(long timestamp) {
    return Timestamps.isBefore(timestamp, context.cluster().safePoint(context.timeout()).orElse(0));
  }
}
