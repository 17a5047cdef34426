package dev.cairn.sim.workload;

import dev.cairn.client.Transactions;
import dev.cairn.client.policy.BackoffPolicy;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.RunStatus;
import dev.cairn.client.saga.Saga;
import dev.cairn.client.saga.Tcc;
import dev.cairn.sim.check.SagaChecker.Operation;
import dev.cairn.sim.check.SagaChecker.Outcome;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.trace.TraceEvent;
import java.time.Duration;

/// One life of a coordinator process. It starts runs, repeats earlier ids and recovers.
final class SagaCoordinator implements Workload {
  static final Duration LEASE = Duration.ofMillis(600);

  private static final RetryPolicy RETRIES =
      new RetryPolicy(1, new BackoffPolicy(Duration.ofMillis(20), Duration.ofMillis(100)));

  private final SagaScenario scenario;
  private final Client client;
  private final Transactions txn;
  private final Saga saga;
  private final Tcc tcc;
  private final Coordinator coordinator;

  SagaCoordinator(SagaScenario scenario, Client client) {
    this.scenario = scenario;
    this.client = client;
    this.txn = SimTxnClient.publicApi(client, LEASE.dividedBy(2));
    var faults = new SagaFaults(scenario, client);
    var participants = new SagaParticipants(scenario, client, txn, faults);
    var timeout = LEASE.multipliedBy(client.random().logUniform(1, 30));
    var newSaga = Saga.named("transfer").timeout(timeout);
    var newTcc = Tcc.named("transfer").timeout(timeout);
    for (int step = 0; step < SagaCrashPoint.STEPS; step++) {
      var apply = participants.action(Operation.APPLY, step);
      var confirm = participants.action(Operation.CONFIRM, step);
      var cancel = participants.action(Operation.CANCEL, step);
      newSaga = newSaga.step("step" + step, apply, cancel);
      newTcc = newTcc.participant("step" + step, apply, confirm, cancel);
    }
    this.saga = newSaga;
    this.tcc = newTcc;
    boolean isUnfenced = client.cluster().mutant() == Mutant.SAGA_NOT_FENCED;
    this.coordinator =
        Coordinator.builder(txn)
            .register(saga)
            .register(tcc)
            .lease(LEASE)
            .retryPolicy(RETRIES)
            .wrapStore(store -> new FaultyRunStore(store, faults, isUnfenced))
            .build();
  }

  Transactions txn() {
    return txn;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  @Override
  public void run() {
    client.think();
    while (!client.control().isStopped()) {
      var _ = SimTxnClient.attempt(this::recover);
      var plan = client.random().nextBoolean(0.15) ? scenario.recentPlan() : scenario.newPlan();
      SimTxnClient.attempt(
              () -> coordinator.run(plan.isTcc ? tcc : saga, plan.id, Long.toString(plan.amount)))
          .ifPresent(this::record);
      client.think();
    }
  }

  /// Returns the number of runs that it took over.
  int recover() {
    var report = coordinator.recover();
    if (!report.skipped().isEmpty()) {
      client.cluster().reportViolation("every run can be resumed", report.skipped().toString());
    }
    report.resumed().forEach(this::record);
    return report.resumed().size();
  }

  private void record(RunStatus status) {
    var text = status.id() + " " + status.state();
    client.cluster().trace().event(client.machine().name(), TraceEvent.Kind.ANSWER, 0, 0, text);
    if (status.isFinished()) {
      scenario.plan(status.id()).reported.add(outcome(status));
    }
  }

  static Outcome outcome(RunStatus status) {
    return switch (status.state()) {
      case RUNNING, CONFIRMING, COMPENSATING -> Outcome.UNFINISHED;
      case COMPLETED -> Outcome.COMPLETED;
      case COMPENSATED -> Outcome.COMPENSATED;
    };
  }
}
