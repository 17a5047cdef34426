package dev.cairn.sim.workload;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.saga.StepAction;
import dev.cairn.client.saga.StepContext;
import dev.cairn.client.saga.StepFailedException;
import dev.cairn.client.saga.internal.Phase;
import dev.cairn.sim.check.SagaChecker.Operation;
import dev.cairn.sim.node.Mutant;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The user code of one coordinator's steps. Calls fail as planned, and sometimes fail or are slow
/// at random.
final class SagaParticipants {
  private static final double ERROR_PROBABILITY = 0.04;
  private static final double SLOW_PROBABILITY = 0.01;

  private final SagaScenario scenario;
  private final Workload.Client client;
  private final Transactions txn;
  private final SagaFaults faults;

  SagaParticipants(
      SagaScenario scenario, Workload.Client client, Transactions txn, SagaFaults faults) {
    this.scenario = scenario;
    this.client = client;
    this.txn = txn;
    this.faults = faults;
  }

  StepAction action(Operation operation, int step) {
    var phase =
        switch (operation) {
          case APPLY -> Phase.RUNNING;
          case CONFIRM -> Phase.CONFIRMING;
          case CANCEL -> Phase.COMPENSATING;
        };
    return context -> {
      faults.reach(context.runId(), false, SagaCrashPoint.Site.CALL, phase, step);
      var failure = call(context, operation, step);
      faults.reach(context.runId(), true, SagaCrashPoint.Site.CALL, phase, step);
      if (failure != null) {
        throw failure;
      }
    };
  }

  private @Nullable Exception call(StepContext context, Operation operation, int step) {
    var plan = scenario.plan(context.runId());
    Consumer<KvTransaction> body =
        transaction -> scenario.bank().perform(transaction, plan, operation, step);
    if (happens(SLOW_PROBABILITY)) {
      client.cluster().world().fiber().sleep(2 * SagaCoordinator.LEASE.toNanos());
    }
    if (operation == Operation.APPLY && step == plan.failingStep) {
      return fail(context, plan.failure, body);
    }
    if (happens(ERROR_PROBABILITY)) {
      return new IOException("the request was lost");
    }
    var mutant = client.cluster().mutant();
    if (mutant == Mutant.SAGA_WITHOUT_BARRIER) {
      txn.execute(body);
    } else if (mutant != Mutant.EARLY_CANCEL_FORGOTTEN || !isEarlyCancel(plan, operation, step)) {
      context.transact(body);
    }
    return happens(ERROR_PROBABILITY) ? new IOException("the response was lost") : null;
  }

  private Exception fail(
      StepContext context, SagaPlan.Failure failure, Consumer<KvTransaction> body) {
    return switch (failure) {
      case REFUSED -> new StepFailedException("refused");
      case RESPONSE_LOST -> {
        context.transact(body);
        yield new IOException("the response was lost");
      }
      case DELAYED -> {
        scenario.applyLater(context.idempotencyKey(), body);
        yield new IOException("the request timed out");
      }
    };
  }

  private boolean isEarlyCancel(SagaPlan plan, Operation operation, int step) {
    return operation == Operation.CANCEL
        && !scenario.bank().effects(txn.snapshot(), plan).contains(Operation.APPLY.at(step));
  }

  private boolean happens(double probability) {
    return !client.control().isStopped() && client.random().nextBoolean(probability);
  }
}
