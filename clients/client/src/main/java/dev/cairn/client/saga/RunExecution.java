package dev.cairn.client.saga;

import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.saga.internal.Phase;
import dev.cairn.client.saga.internal.RunProgress;
import dev.cairn.client.saga.internal.RunRecord;
import dev.cairn.rpc.channel.Backoff;
import org.jspecify.annotations.Nullable;

/// Drives one run for as long as one owner has it. Used by the calling thread.
///
/// | phase at step i | the call succeeds | the call fails for good |
/// |---|---|---|
/// | `RUNNING` | i + 1; after the last, `COMPLETED` or `CONFIRMING` at 0 | `COMPENSATING` at i |
/// | `CONFIRMING` | i + 1; after the last, `COMPLETED` | stays, and the lease is released |
/// | `COMPENSATING` | i - 1; after the first, `COMPENSATED` | stays, and the lease is released |
///
/// A late `RUNNING` run goes to `COMPENSATING` at i. A step is called only while the stored record
/// names it, and a fenced write follows every call. So an old owner makes at most one more call,
/// and it is one that the new owner repeats or compensates.
final class RunExecution {
  private static final int ERROR_CHARS_MAX = 1_000;
  private static final String TIMED_OUT = "the run timed out";

  private final CoordinatorContext context;
  private final Definition definition;
  private final Backoff backoff;

  /// As last stored. The lease renewer reads it too.
  private volatile RunRecord run;

  private int retries;

  RunExecution(CoordinatorContext context, Definition definition, RunRecord run) {
    this.context = context;
    this.definition = definition;
    this.run = run;
    this.backoff = context.txn().context().router().backoff(context.retryPolicy().backoff());
  }

  /// Returns the stored run once it is finished, out of retries or taken over.
  RunRecord execute() {
    var renewer = new LeaseRenewer(context, () -> run);
    renewer.start();
    try {
      boolean continues = true;
      while (continues && !run.progress().phase().isFinished()) {
        continues = attempt();
      }
      return continues ? run : context.store().read(run.id()).orElseThrow(this::deleted);
    } finally {
      renewer.stop();
    }
  }

  /// Calls the current step once and stores the result. Returns whether this owner continues.
  private boolean attempt() {
    var progress = run.progress();
    if (progress.phase() == Phase.RUNNING && run.timeoutMillis() > 0) {
      long now = context.nowMillis();
      if (run.isLate(now)) {
        return advance(progress.abort(TIMED_OUT), now);
      }
    }
    var error = call();
    long now = context.nowMillis();
    if (error != null) {
      return onFailure(error, now);
    }
    return advance(run.isLate(now) ? progress.abort(TIMED_OUT) : afterSuccess(progress), now);
  }

  private @Nullable Exception call() {
    var step = definition.steps.get(run.progress().step());
    var action =
        switch (run.progress().phase()) {
          case RUNNING -> step.action();
          case CONFIRMING -> step.confirm();
          case COMPENSATING -> step.compensation();
          case COMPLETED, COMPENSATED -> throw new IllegalStateException("the run is finished");
        };
    try {
      action.run(new StepContext(run, context));
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedCallException(
          "interrupted in step '" + step.name() + "'; run '" + run.id() + "' is unfinished", e);
    } catch (Exception e) {
      return e;
    }
  }

  private RunProgress afterSuccess(RunProgress progress) {
    int step = progress.step();
    if (progress.phase() == Phase.COMPENSATING) {
      return step == 0
          ? progress.at(Phase.COMPENSATED, 0)
          : progress.at(Phase.COMPENSATING, step - 1);
    }
    if (step + 1 < definition.steps.size()) {
      return progress.at(progress.phase(), step + 1);
    }
    boolean mustConfirm = progress.phase() == Phase.RUNNING && run.signature().isTcc();
    return progress.at(mustConfirm ? Phase.CONFIRMING : Phase.COMPLETED, 0);
  }

  private boolean onFailure(Exception error, long now) {
    var progress = run.progress();
    boolean isLastAttempt = retries == context.retryPolicy().maxRetries();
    if (progress.phase() == Phase.RUNNING
        && (isLastAttempt || error instanceof StepFailedException)) {
      var step = definition.steps.get(progress.step()).name();
      return advance(progress.abort("step '" + step + "' failed: " + describe(error)), now);
    }
    if (!store(progress.withError(describe(error)), now)) {
      return false;
    }
    if (isLastAttempt) {
      context.store().release(run);
      return false;
    }
    retries++;
    var client = context.txn().context();
    client.router().metrics().onRetry(ClientMetrics.RetryLevel.OPERATION);
    client.cluster().pause(backoff.next());
    return true;
  }

  private boolean advance(RunProgress next, long now) {
    retries = 0;
    backoff.reset();
    return store(next, now);
  }

  /// Returns false if the run has another owner.
  private boolean store(RunProgress progress, long now) {
    var next = run.with(progress, now);
    boolean isOwner = context.store().update(next);
    if (isOwner) {
      run = next;
    }
    return isOwner;
  }

  private static String describe(Exception error) {
    var message = error.getMessage();
    var text =
        error instanceof StepFailedException && message != null && !message.isEmpty()
            ? message
            : error.toString();
    return text.length() <= ERROR_CHARS_MAX ? text : text.substring(0, ERROR_CHARS_MAX) + "...";
  }

  private IllegalStateException deleted() {
    return new IllegalStateException(
        "run '" + run.id() + "' was finished by another coordinator and has been deleted");
  }
}
