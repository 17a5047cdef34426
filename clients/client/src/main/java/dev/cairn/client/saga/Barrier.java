package dev.cairn.client.saga;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.Names;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.saga.internal.BarrierRecord;
import dev.cairn.client.saga.internal.BarrierRecord.State;
import dev.cairn.client.saga.internal.IdempotentCommits;
import dev.cairn.client.saga.internal.KeySpace;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes each operation of a participant take effect at most once, however often and in whatever
/// order its calls arrive. A body commits atomically with a record under the step's idempotency
/// key. Thread-safe.
///
/// | recorded | `apply` | `confirm` | `cancel` |
/// |---|---|---|---|
/// | nothing | runs the body | error | is recorded without running the body |
/// | applied | does nothing | runs the body | runs the body |
/// | confirmed | does nothing | does nothing | error |
/// | cancelled | is refused | error | does nothing |
///
/// As with [Transactions#transact], a body may run several times, of which one commits. It must not
/// commit or roll back. If it throws, nothing is recorded. Any call can safely be repeated, also
/// after `UndeterminedException`.
public final class Barrier {
  private static final int KEY_CHARS_MAX = 512;

  private final Transactions txn;
  private final KeySpace<BarrierRecord> records;

  private Barrier(Transactions txn, String prefix) {
    this.txn = Objects.requireNonNull(txn, "txn is null");
    this.records = KeySpace.barriers(Names.check("the prefix", prefix));
  }

  /// A barrier under [Coordinator#DEFAULT_PREFIX].
  public static Barrier of(Transactions txn) {
    return of(txn, Coordinator.DEFAULT_PREFIX);
  }

  /// A barrier whose keys begin with `prefix`. Services that get the same idempotency key need
  /// different prefixes.
  public static Barrier of(Transactions txn, String prefix) {
    return new Barrier(txn, prefix);
  }

  /// Runs an action or try. Throws [StepFailedException] if the step has been cancelled.
  public void apply(String idempotencyKey, Consumer<KvTransaction> body) {
    moveTo(State.APPLIED, idempotencyKey, body);
  }

  /// Runs a confirm. Throws [IllegalStateException] if the step was not applied, or was cancelled.
  public void confirm(String idempotencyKey, Consumer<KvTransaction> body) {
    moveTo(State.CONFIRMED, idempotencyKey, body);
  }

  /// Runs a compensation or cancel if the step was applied, and refuses every later `apply`. Throws
  /// [IllegalStateException] if the step has been confirmed.
  public void cancel(String idempotencyKey, Consumer<KvTransaction> body) {
    moveTo(State.CANCELLED, idempotencyKey, body);
  }

  /// Deletes the records that have not changed for `age`, and returns their number. The barrier
  /// forgets those steps, so `age` must exceed the life of any run and of any delayed call.
  public long deleteOlderThan(Duration age) {
    Durations.check("age", age);
    long limit = Timestamps.physicalMillis(txn.timestamp()) - age.toMillis();
    return records.deleteIf(txn, record -> record.updatedMillis() <= limit);
  }

  /// Every call with an effect reads and writes the record, so concurrent calls conflict.
  private void moveTo(State target, String key, Consumer<KvTransaction> body) {
    Names.check("the idempotency key", key, KEY_CHARS_MAX);
    Objects.requireNonNull(body, "body is null");
    var unused =
        IdempotentCommits.transact(
            txn,
            transaction -> {
              var recorded = records.get(transaction, key).map(BarrierRecord::state).orElse(null);
              if (isDuplicate(recorded, target, key)) {
                return false;
              }
              long now = Timestamps.physicalMillis(transaction.startTimestamp());
              records.put(transaction, key, new BarrierRecord(target, now));
              if (target != State.CANCELLED || recorded != null) {
                body.accept(transaction);
              }
              // Throws if the body has rolled back, which must not look like a success.
              return records.get(transaction, key).isPresent();
            });
  }

  /// Throws if the table forbids the call.
  private static boolean isDuplicate(@Nullable State recorded, State target, String key) {
    if (recorded == null) {
      if (target == State.CONFIRMED) {
        throw new IllegalStateException("cannot confirm '" + key + "': it has not been tried");
      }
      return false;
    }
    if (recorded == target) {
      return true;
    }
    if (recorded == State.APPLIED) {
      return false;
    }
    return switch (target) {
      case APPLIED -> {
        if (recorded == State.CANCELLED) {
          throw new StepFailedException("'" + key + "' has been cancelled already");
        }
        yield true;
      }
      case CONFIRMED ->
          throw new IllegalStateException("cannot confirm '" + key + "': it has been cancelled");
      case CANCELLED ->
          throw new IllegalStateException("cannot cancel '" + key + "': it has been confirmed");
    };
  }
}
