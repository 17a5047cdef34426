package dev.cairn.client.saga;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.saga.internal.IdempotentCommits;
import dev.cairn.client.saga.internal.RunRecord;
import dev.cairn.client.typed.Codec;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// What a call of a [StepAction] knows about its run. Thread-safe.
public final class StepContext {
  private final RunRecord run;
  private final CoordinatorContext context;

  /// The transactions whose bodies are running.
  private final Map<Thread, KvTransaction> open = new ConcurrentHashMap<>();

  private volatile boolean hasTransacted;

  StepContext(RunRecord run, CoordinatorContext context) {
    this.run = run;
    this.context = context;
  }

  /// The id of the run.
  public String runId() {
    return run.id();
  }

  /// The name of the step or participant.
  public String stepName() {
    return run.signature().steps().get(run.progress().step());
  }

  /// The input of the run.
  public byte[] input() {
    return run.input().toByteArray();
  }

  /// The input of the run, which must be UTF-8.
  public String inputString() {
    if (!run.input().isValidUtf8()) {
      throw new IllegalStateException("the input is not valid UTF-8; read it as byte[]");
    }
    return run.input().toStringUtf8();
  }

  /// Identifies this step of this run. It is the same for every retry and owner, and for the step's
  /// action, confirm and compensation. Send it to the participant, for its [Barrier].
  public String idempotencyKey() {
    return run.id() + '/' + run.startTs() + '/' + run.progress().step();
  }

  /// A number that grows with each takeover of the run. A participant that has seen a greater one
  /// for this run can refuse the call.
  public long fencingToken() {
    return run.token();
  }

  /// Runs `body` in a transaction behind the coordinator's [Barrier], so that this action, confirm
  /// or compensation takes effect at most once. Once it has succeeded, a second call throws
  /// [IllegalStateException]. If the compensation or confirm uses it, the action must too.
  public void transact(Consumer<KvTransaction> body) {
    if (hasTransacted) {
      throw new IllegalStateException(
          "step '"
              + stepName()
              + "' calls transact twice, but its barrier applies only one transaction; put all writes into that one");
    }
    var barrier = context.barrier();
    switch (run.progress().phase()) {
      case RUNNING -> barrier.apply(idempotencyKey(), txn -> runBody(txn, body));
      case CONFIRMING -> barrier.confirm(idempotencyKey(), txn -> runBody(txn, body));
      case COMPENSATING -> barrier.cancel(idempotencyKey(), txn -> runBody(txn, body));
      case COMPLETED, COMPENSATED -> throw new IllegalStateException("the run is finished");
    }
    hasTransacted = true;
  }

  private void runBody(KvTransaction txn, Consumer<KvTransaction> body) {
    open.put(Thread.currentThread(), txn);
    try {
      body.accept(txn);
    } finally {
      open.remove(Thread.currentThread());
    }
  }

  /// Saves the result of this action, of at most 256 KiB, for later steps, confirms and
  /// compensations. If an earlier call has saved one, that stays and is returned. Inside
  /// [#transact], it commits together with the step's effect.
  public <T> T saveResult(Codec<T> codec, T result) {
    Function<KvTransaction, byte[]> save =
        txn -> context.results().save(txn, run, codec.encode(result));
    var enclosing = open.get(Thread.currentThread());
    return codec.decode(
        enclosing != null
            ? save.apply(enclosing)
            : IdempotentCommits.transact(context.txn(), save));
  }

  /// The result of a step of this run; empty if it has saved none.
  public <T> Optional<T> result(String stepName, Codec<T> codec) {
    int step = run.signature().steps().indexOf(stepName);
    if (step < 0) {
      throw new IllegalArgumentException(run.signature() + " has no step '" + stepName + "'");
    }
    return context.results().get(context.txn().snapshot(), run, step).map(codec::decode);
  }
}
