package dev.cairn.sim.workload;

import dev.cairn.sim.check.AbortChecker;
import dev.cairn.sim.check.BreakKeyHistory;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Runs the workloads of all clients, performs the final reads and runs the checkers.
///
/// Used on the simulation thread only.
public final class WorkloadRunner {
  private static final int KEYS_MAX = 12;
  private static final double ETCD_PROBABILITY = 0.5;
  private static final int ETCD_CLIENTS = 3;
  private static final long THINK_MIN_NANOS = 10_000_000;
  private static final long THINK_MAX_NANOS = 200_000_000;

  /// A transaction is many requests, so its clients think longer.
  private static final long THINK_MIN_TXN_NANOS = 20_000_000;

  private static final long THINK_MAX_TXN_NANOS = 1_000_000_000;

  private static final long THINK_MIN_BACKUP_NANOS = 100_000_000;
  private static final long THINK_MIN_SAGA_NANOS = 100_000_000;

  /// Longer runs are slowed down to record no more than a run of this length, because the history
  /// stays in memory until it is checked.
  private static final long FULL_SPEED_NANOS = 600_000_000_000L;

  private final SimulatedCluster cluster;
  private final SeededRandom random;
  private final RunHistory histories;
  private final List<String> keys = new ArrayList<>();
  private final NavigableMap<Long, Long> lockedIncrements = new TreeMap<>();
  private final FunctionCounters functionCounters = new FunctionCounters();
  private int nextClientNumber;
  private int running;
  private final Workload.Control control = new RunnerControl();
  private boolean stopped;
  private long pausedUntil;
  private boolean finalReadDone;
  private Optional<BackupScenario> backup = Optional.empty();
  private Optional<SagaScenario> sagas = Optional.empty();
  private Optional<FeedScenario> feeds = Optional.empty();
  private Optional<AbortChecker> aborts = Optional.empty();

  public WorkloadRunner(SimulatedCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.histories = new RunHistory(new RegisterRecorder(cluster));
    int regions = cluster.topology().regions();
    int count = (int) random.between(1, KEYS_MAX);
    for (int i = 0; i < count; i++) {
      keys.add((char) ('a' + i % regions) + "/register" + i);
    }
  }

  /// Starts the workloads. With [WorkloadKind#RAW], each client runs the register workload and one
  /// other; with [WorkloadKind#TXN], the bank and list-append workloads. For [WorkloadKind#BACKUP],
  /// see [BackupScenario], and for [WorkloadKind#SAGA], `SagaScenario`.
  public void start(WorkloadKind kind, long lengthNanos) {
    long slowdown = Math.max(1, lengthNanos / FULL_SPEED_NANOS);
    switch (kind) {
      case RAW -> startRaw(random.logUniform(THINK_MIN_NANOS, THINK_MAX_NANOS) * slowdown);
      case TXN ->
          startTransactions(random.logUniform(THINK_MIN_TXN_NANOS, THINK_MAX_TXN_NANOS) * slowdown);
      case BACKUP ->
          startBackup(
              random.logUniform(THINK_MIN_BACKUP_NANOS, THINK_MAX_TXN_NANOS) * slowdown,
              lengthNanos);
      case FEED ->
          startFeeds(random.logUniform(THINK_MIN_BACKUP_NANOS, THINK_MAX_TXN_NANOS) * slowdown);
      case LOCK ->
          startLocks(random.logUniform(THINK_MIN_SAGA_NANOS, THINK_MAX_TXN_NANOS) * slowdown);
      case FUNCTION ->
          startFunctions(random.logUniform(THINK_MIN_NANOS, THINK_MAX_NANOS) * slowdown);
      case SERIALIZABLE ->
          startSerializable(random.logUniform(THINK_MIN_TXN_NANOS, THINK_MAX_TXN_NANOS) * slowdown);
      case ABORT -> startAborts(random.logUniform(THINK_MIN_TXN_NANOS, THINK_MAX_NANOS) * slowdown);
      case SAGA ->
          startSagas(random.logUniform(THINK_MIN_SAGA_NANOS, THINK_MAX_TXN_NANOS) * slowdown);
    }
  }

  private void startFeeds(long think) {
    var machines = cluster.clients();
    machines.forEach(machine -> machine.start(cluster::reportException));
    var first = machines.getFirst();
    var scenario =
        new FeedScenario(
            client(first, think), client(machines.getLast(), think), client(first, think));
    feeds = Optional.of(scenario);
    for (var machine : machines) {
      spawn(Objects.requireNonNull(machine.process()), scenario.newWriter(client(machine, think)));
    }
    var process = Objects.requireNonNull(first.process());
    spawn(process, histories.transactional().newBankWorkload(client(first, think)));
    spawn(process, new OverlapWorkload(client(first, think)));
    spawn(process, scenario.newGcWorkload(client(first, think)));
    spawn(process, new BreakWorkload(client(first, think), new BreakKeyHistory(), () -> true));
    spawn(process, scenario.newRawWriter(client(first, think)));
    spawn(process, new FromNowWatchWorkload(client(first, think)));
  }

  /// The watches of a run of [WorkloadKind#FEED].
  public Optional<FeedScenario> feeds() {
    return feeds;
  }

  private void startFunctions(long think) {
    for (var machine : cluster.clients()) {
      spawn(
          machine.start(cluster::reportException),
          new FunctionWorkload(
              client(machine, think),
              keys.stream().map(key -> key + "/counter").toList(),
              functionCounters));
    }
  }

  private void startLocks(long think) {
    for (var machine : cluster.clients()) {
      spawn(
          machine.start(cluster::reportException),
          new LockWorkload(client(machine, think), lockedIncrements));
    }
  }

  private void startSagas(long think) {
    var first = cluster.clients().getFirst();
    var process = first.start(cluster::reportException);
    var scenario = new SagaScenario(client(first, think), machine -> client(machine, think));
    sagas = Optional.of(scenario);
    cluster.clients().stream().skip(1).forEach(scenario::startCoordinator);
    spawn(process, scenario);
  }

  private void startBackup(long think, long lengthNanos) {
    var first = cluster.clients().getFirst();
    cluster.clients().forEach(machine -> machine.start(cluster::reportException));
    var scenario = new BackupScenario(client(first, think));
    backup = Optional.of(scenario);
    for (var machine : cluster.clients()) {
      var process = Objects.requireNonNull(machine.process());
      spawn(process, scenario.newTxnWorkload(client(machine, think)));
      spawn(process, scenario.newRawWorkload(client(machine, think)));
    }
    var process = Objects.requireNonNull(first.process());
    spawn(process, histories.transactional().newBankWorkload(client(first, think)));
    spawn(process, scenario.newFlushWorkload(client(first, think)));
    spawn(process, scenario.newGcWorkload(client(first, think)));
    spawn(process, scenario.newBreakWorkload(client(first, think)));
    scenario.start(lengthNanos);
  }

  /// The backup of a run of [WorkloadKind#BACKUP].
  public Optional<BackupScenario> backup() {
    return backup;
  }

  private void startTransactions(long think) {
    var txnHistory = this.histories.transactional();
    for (var machine : cluster.clients()) {
      var process = machine.start(thrown -> cluster.reportException(thrown));
      spawn(process, txnHistory.newBankWorkload(client(machine, think)));
      spawn(process, txnHistory.newListWorkload(client(machine, think), random.nextBoolean(0.5)));
    }
    startGc(think);
    startHotKey(think, /* isSerializable= */ false);
    var last = cluster.clients().getLast();
    spawn(Objects.requireNonNull(last.process()), new BurstWorkload(client(last, think)));
    startOlderClient(think);
  }

  private void startOlderClient(long think) {
    var machine = cluster.clients().getLast();
    spawn(
        Objects.requireNonNull(machine.process()),
        histories.transactional().newOlderClientWorkload(client(machine, think)));
  }

  private void startAborts(long think) {
    var checker = new AbortChecker();
    aborts = Optional.of(checker);
    for (var machine : cluster.clients()) {
      spawn(
          machine.start(cluster::reportException),
          histories.transactional().newBankWorkload(client(machine, think), checker));
    }
    for (var machine : List.of(cluster.clients().getFirst(), cluster.clients().getLast())) {
      spawn(
          Objects.requireNonNull(machine.process()),
          new AbortWorkload(client(machine, think / 4), checker));
    }
    startOlderClient(think);
  }

  private void startSerializable(long think) {
    for (var machine : cluster.clients()) {
      spawn(
          machine.start(cluster::reportException),
          histories.transactional().newSerializableWorkload(client(machine, think)));
    }
    startGc(think);
    startHotKey(think, /* isSerializable= */ true);
    startOlderClient(think);
  }

  private void startHotKey(long think, boolean isSerializable) {
    for (var machine : cluster.clients()) {
      spawn(
          Objects.requireNonNull(machine.process()),
          histories.transactional().newHotKeyWorkload(client(machine, think), isSerializable));
    }
  }

  private void startGc(long think) {
    var first = cluster.clients().getFirst();
    spawn(
        Objects.requireNonNull(first.process()),
        new GcWorkload(client(first, think), cluster::advanceGcSafePoint));
  }

  private void startRaw(long think) {
    for (var machine : cluster.clients()) {
      var process = machine.start(thrown -> cluster.reportException(thrown));
      spawn(process, new RegisterWorkload(client(machine, think), keys));
      spawn(process, randomWorkload(client(machine, 2 * think)));
    }
    if (random.nextBoolean(ETCD_PROBABILITY)) {
      startEtcd(think);
    }
  }

  /// Some clients also use PD's etcd API.
  private void startEtcd(long think) {
    var etcd = histories.etcd();
    for (var machine : cluster.clients().subList(0, ETCD_CLIENTS)) {
      var process = Objects.requireNonNull(machine.process());
      spawn(process, new EtcdRegisterWorkload(client(machine, 2 * think), etcd));
      spawn(process, new EtcdWatchWorkload(client(machine, think), etcd));
      spawn(process, new EtcdLeaseWorkload(client(machine, think), etcd));
    }
  }

  private Workload randomWorkload(Workload.Client client) {
    return switch (random.nextInt(5)) {
      case 0 -> histories.newListWorkload(client, List.of("a/list", lastRegion() + "/list"));
      case 1 -> histories.newBankWorkload(client, "a/bank");
      case 2 -> histories.newSetWorkload(client);
      case 3 -> histories.newCounterWorkload(client, lastRegion() + "/counter");
      default -> histories.newTimestampWorkload(client);
    };
  }

  private char lastRegion() {
    return (char) ('a' + cluster.topology().regions() - 1);
  }

  private Workload.Client client(SimMachine machine, long think) {
    var own = random.fork();
    return new Workload.Client(
        nextClientNumber++,
        cluster,
        machine,
        new SimRawClient(cluster, machine, own),
        histories.recorder(),
        own,
        think,
        control);
  }

  private void spawn(SimProcess process, Workload workload) {
    running++;
    process.spawn(
        "client",
        () -> {
          workload.run();
          running--;
          if (stopped && running == 0) {
            runFinalReads(process);
          }
        });
  }

  /// Pauses all clients for `nanos` after their current operation, so that Regions can hibernate.
  public void pauseClients(long nanos) {
    pausedUntil = cluster.world().now() + nanos;
  }

  private final class RunnerControl implements Workload.Control {
    @Override
    public boolean isStopped() {
      return stopped;
    }

    @Override
    public long pauseNanos() {
      return stopped ? 0 : pausedUntil - cluster.world().now();
    }
  }

  /// Lets clients finish their current operation, and then starts the final reads.
  public void stop() {
    stopped = true;
  }

  private void runFinalReads(SimProcess process) {
    var client = client(process.machine(), 1);
    for (String key : keys) {
      var call = new RegisterCall.Get(key);
      int number = client.recorder().invoke(client.number(), call);
      client.recorder().complete(number, client.session().run(call, false));
    }
    for (String element : histories.attempted()) {
      var read = client.session().run(new RegisterCall.Get(element), false);
      if (read instanceof RegisterOutcome.Read(var value) && value.isPresent()) {
        histories.recordFound(element);
      }
    }
    finalReadDone = true;
  }

  /// Whether all workloads and the final reads have finished.
  public boolean isDone() {
    return finalReadDone;
  }

  /// The number of register operations in flight.
  public int inFlight() {
    return histories.recorder().inFlight();
  }

  /// The number of transactions recorded for the checkers; with [WorkloadKind#ABORT], of aborts.
  public int transactions() {
    if (aborts.isPresent()) {
      return aborts.get().aborts();
    }
    return histories.transactional().size()
        + backup.map(BackupScenario::commits).orElse(0)
        + feeds.map(FeedScenario::commits).orElse(0)
        + lockedIncrements.size()
        + functionCounters.increments()
        + sagas.map(SagaScenario::runs).orElse(0);
  }

  /// The register history.
  public List<RegisterOperation> history() {
    return histories.recorder().history();
  }

  /// Runs the checkers. `isGraceful` means that all leader changes were planned.
  public void checkHistories(boolean isGraceful) {
    histories
        .findAnomaly(isGraceful)
        .or(functionCounters::findAnomaly)
        .or(() -> aborts.flatMap(AbortChecker::findAnomaly))
        .or(() -> sagas.flatMap(SagaScenario::findAnomaly))
        .ifPresent(found ->
            cluster.reportViolation(
                new Violation(
                    found.invariant(), found.description(), found.evidence(), found.operations())));
  }
}
