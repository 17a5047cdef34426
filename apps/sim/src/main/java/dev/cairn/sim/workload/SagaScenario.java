package dev.cairn.sim.workload;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.saga.Barrier;
import dev.cairn.client.saga.StepFailedException;
import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.SagaChecker;
import dev.cairn.sim.check.SagaChecker.Outcome;
import dev.cairn.sim.runtime.SimMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sagas and TCC transactions whose coordinators crash and pause. Each run aims at a
/// [SagaCrashPoint] that no run has reached yet.
///
/// The first client machine never fails. It is the participant service that gets delayed actions,
/// and at the end it recovers the remaining runs and reads the result. The other client machines
/// are coordinators.
final class SagaScenario implements Workload {
  private static final long POLL_NANOS = 200_000_000;
  private static final long DELAY_MIN_NANOS = 1_000_000;
  private static final long DELAY_MAX_NANOS = 2_000_000_000;
  private static final int RECENT_PLANS = 5;

  /// Few enough that the checker, and not the liveness limit, reports a run that cannot finish.
  private static final int RECOVERY_ROUNDS_MAX = 10;

  private final Client client;
  private final Function<SimMachine, Client> clients;
  private final SagaBank bank;
  private final SagaCoordinator survivor;
  private final Map<String, SagaPlan> plans = new LinkedHashMap<>();
  private final List<SagaCrashPoint> unreached = new ArrayList<>();
  private final Set<SimMachine> activeCoordinators = new HashSet<>();
  private int delayedActions;
  private List<SagaChecker.Run> finalRuns = List.of();
  private Map<String, Long> finalBalances = Map.of();

  /// @param clients creates a client for the running process of a machine
  SagaScenario(Client client, Function<SimMachine, Client> clients) {
    this.client = client;
    this.clients = clients;
    this.bank = new SagaBank(client.cluster().topology().regions());
    this.survivor = new SagaCoordinator(this, client);
  }

  /// Starts or restarts the coordinator process of a machine.
  void startCoordinator(SimMachine machine) {
    activeCoordinators.add(machine);
    var process = machine.start(client.cluster()::reportException);
    var coordinator = new SagaCoordinator(this, clients.apply(machine));
    process.spawn(
        "coordinator",
        () -> {
          coordinator.run();
          activeCoordinators.remove(machine);
        });
  }

  SagaBank bank() {
    return bank;
  }

  SagaPlan newPlan() {
    if (unreached.isEmpty()) {
      unreached.addAll(SagaCrashPoint.all());
    }
    var random = client.random();
    var plan = new SagaPlan("run" + plans.size(), random.pick(unreached), bank.accounts(), random);
    plans.put(plan.id, plan);
    return plan;
  }

  /// A run that may still be in progress.
  SagaPlan recentPlan() {
    return plans.isEmpty()
        ? newPlan()
        : plan("run" + Math.max(0, plans.size() - 1 - client.random().nextInt(RECENT_PLANS)));
  }

  SagaPlan plan(String id) {
    return Objects.requireNonNull(plans.get(id));
  }

  void onReached(SagaCrashPoint point) {
    unreached.remove(point);
  }

  /// Delivers an action to the participant service after a delay.
  void applyLater(String idempotencyKey, Consumer<KvTransaction> body) {
    delayedActions++;
    Objects.requireNonNull(client.machine().process())
        .spawn(
            "participant",
            () -> {
              sleep(client.random().logUniform(DELAY_MIN_NANOS, DELAY_MAX_NANOS));
              var _ = SimTxnClient.attempt(() -> apply(idempotencyKey, body));
              delayedActions--;
            });
  }

  private boolean apply(String idempotencyKey, Consumer<KvTransaction> body) {
    try {
      Barrier.of(survivor.txn()).apply(idempotencyKey, body);
      return true;
    } catch (StepFailedException _) {
      return false;
    }
  }

  @Override
  public void run() {
    while (!client.control().isStopped() || !activeCoordinators.isEmpty()) {
      sleep(POLL_NANOS);
    }
    for (int rounds = 0; rounds < RECOVERY_ROUNDS_MAX; ) {
      sleep(SagaCoordinator.LEASE.toNanos());
      var isFinished = SimTxnClient.attempt(this::recoverAndRead);
      if (isFinished.orElse(false)) {
        return;
      }
      rounds += isFinished.isPresent() ? 1 : 0;
    }
  }

  /// Returns whether all runs are finished.
  private boolean recoverAndRead() {
    var _ = survivor.recover();
    while (delayedActions > 0) {
      sleep(POLL_NANOS);
    }
    var outcomes = new LinkedHashMap<SagaPlan, Outcome>();
    for (var plan : plans.values()) {
      var status = survivor.coordinator().status(plan.id);
      outcomes.put(plan, status.map(SagaCoordinator::outcome).orElse(Outcome.NEVER_STARTED));
    }
    var snapshot = survivor.txn().snapshot();
    var runs = new ArrayList<SagaChecker.Run>();
    outcomes.forEach((plan, outcome) ->
        runs.add(
            new SagaChecker.Run(
                plan.id,
                plan.isTcc,
                SagaCrashPoint.STEPS,
                outcome,
                plan.reported,
                bank.effects(snapshot, plan))));
    finalBalances = bank.balances(snapshot);
    finalRuns = runs;
    return !outcomes.containsValue(Outcome.UNFINISHED);
  }

  private void sleep(long nanos) {
    client.cluster().world().fiber().sleep(nanos);
  }

  /// The number of runs that have started.
  int runs() {
    return (int) finalRuns.stream().filter(run -> run.outcome() != Outcome.NEVER_STARTED).count();
  }

  Optional<Anomaly> findAnomaly() {
    return SagaChecker.findAnomaly(finalRuns, finalBalances, bank.total());
  }
}
