package dev.cairn.client.saga;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.saga.internal.RunRecord;
import java.util.function.Consumer;

/// What a call of a [StepAction] knows about its run. Immutable.
public final class StepContext {
  private final RunRecord run;
  private final Barrier barrier;

  StepContext(RunRecord run, Barrier barrier) {
    this.run = run;
    this.barrier = barrier;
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
  /// or compensation takes effect at most once. Call it once per call of the step: a second body
  /// counts as a duplicate. If the compensation or confirm uses it, the action must too.
  public void transact(Consumer<KvTransaction> body) {
    switch (run.progress().phase()) {
      case RUNNING -> barrier.apply(idempotencyKey(), body);
      case CONFIRMING -> barrier.confirm(idempotencyKey(), body);
      case COMPENSATING -> barrier.cancel(idempotencyKey(), body);
      case COMPLETED, COMPENSATED -> throw new IllegalStateException("the run is finished");
    }
  }
}
