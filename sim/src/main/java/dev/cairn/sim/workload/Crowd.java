package dev.cairn.sim.workload;

import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Operation;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.Machine;
import dev.cairn.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Runs the workloads of all clients, performs the final reads and runs the checkers.
///
/// Used on the simulation thread only.
public final class Crowd {
  private static final int KEYS_MAX = 12;
  private static final double WITH_ETCD = 0.5;
  private static final int ETCD_CLIENTS = 3;
  private static final long THINK_MIN_NANOS = 10_000_000;
  private static final long THINK_MAX_NANOS = 200_000_000;

  /// A transaction is many requests, so its clients think longer.
  private static final long THINK_MIN_TXN_NANOS = 20_000_000;

  private static final long THINK_MAX_TXN_NANOS = 1_000_000_000;

  /// Longer runs are slowed down to record no more than a run of this length, because the history
  /// stays in memory until it is checked.
  private static final long FULL_SPEED_NANOS = 600_000_000_000L;

  private final SimulatedCluster cluster;
  private final Chance chance;
  private final Evidence evidence;
  private final List<String> keys = new ArrayList<>();
  private int numbers;
  private int running;
  private final Workload.Until until = new Patience();
  private boolean over;
  private long silentUntil;
  private boolean lastRead;

  public Crowd(SimulatedCluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
    this.evidence = new Evidence(new Recorder(cluster));
    int regions = cluster.shape().regions();
    int count = (int) chance.between(1, KEYS_MAX);
    for (int i = 0; i < count; i++) {
      keys.add((char) ('a' + i % regions) + "/register" + i);
    }
  }

  /// Starts the workloads. With [Load#RAW], each client runs the register workload and one other;
  /// with [Load#TXN], the bank and list-append workloads.
  public void start(Load load, long lengthNanos) {
    long slower = Math.max(1, lengthNanos / FULL_SPEED_NANOS);
    switch (load) {
      case RAW -> startRaw(chance.skewed(THINK_MIN_NANOS, THINK_MAX_NANOS) * slower);
      case TXN ->
          startTransactions(chance.skewed(THINK_MIN_TXN_NANOS, THINK_MAX_TXN_NANOS) * slower);
    }
  }

  private void startTransactions(long think) {
    var evidence = this.evidence.transactional();
    for (var machine : cluster.clients()) {
      var process = machine.start(thrown -> cluster.broke(thrown));
      spawn(process, evidence.transfers(client(machine, think)));
      spawn(process, evidence.lists(client(machine, think), chance.is(0.5)));
    }
    var first = cluster.clients().getFirst();
    spawn(Objects.requireNonNull(first.process()), new GcWorker(client(first, think)));
  }

  private void startRaw(long think) {
    for (var machine : cluster.clients()) {
      var process = machine.start(thrown -> cluster.broke(thrown));
      spawn(process, new Registers(client(machine, think), keys));
      spawn(process, another(client(machine, 2 * think)));
    }
    if (chance.is(WITH_ETCD)) {
      startEtcd(think);
    }
  }

  /// Some clients also use PD's etcd API.
  private void startEtcd(long think) {
    var etcd = evidence.etcd();
    for (var machine : cluster.clients().subList(0, ETCD_CLIENTS)) {
      var process = Objects.requireNonNull(machine.process());
      spawn(process, new EtcdRegisters(client(machine, 2 * think), etcd));
      spawn(process, new EtcdWatch(client(machine, think), etcd));
      spawn(process, new EtcdLeases(client(machine, think), etcd));
    }
  }

  private Workload another(Workload.Client client) {
    return switch (chance.nextInt(5)) {
      case 0 -> evidence.lists(client, List.of("a/list", lastRegion() + "/list"));
      case 1 -> evidence.bank(client, "a/bank");
      case 2 -> evidence.set(client);
      case 3 -> evidence.counter(client, lastRegion() + "/counter");
      default -> evidence.timestamps(client);
    };
  }

  private char lastRegion() {
    return (char) ('a' + cluster.shape().regions() - 1);
  }

  private Workload.Client client(Machine machine, long think) {
    var own = chance.fork();
    return new Workload.Client(
        numbers++,
        cluster,
        machine,
        new ClientSession(cluster, machine, own),
        evidence.recorder(),
        own,
        think,
        until);
  }

  private void spawn(SimProcess process, Workload workload) {
    running++;
    process.spawn(
        "client",
        () -> {
          workload.run();
          running--;
          if (over && running == 0) {
            readAll(process);
          }
        });
  }

  /// Pauses all clients for `nanos` after their current operation, so that Regions can hibernate.
  public void fallSilent(long nanos) {
    silentUntil = cluster.world().now() + nanos;
  }

  private final class Patience implements Workload.Until {
    @Override
    public boolean isOver() {
      return over;
    }

    @Override
    public long silenceNanos() {
      return over ? 0 : silentUntil - cluster.world().now();
    }
  }

  /// Lets clients finish their current operation, and then starts the final reads.
  public void lastRound() {
    over = true;
  }

  private void readAll(SimProcess process) {
    var client = client(process.machine(), 1);
    for (String key : keys) {
      var call = new Call.Get(key);
      int number = client.recorder().asks(client.number(), call);
      client.recorder().answered(number, client.session().run(call, false));
    }
    for (String element : evidence.attempted()) {
      var read = client.session().run(new Call.Get(element), false);
      if (read instanceof Outcome.Read(var value) && value.isPresent()) {
        evidence.found(element);
      }
    }
    lastRead = true;
  }

  /// Whether all workloads and the final reads have finished.
  public boolean isDone() {
    return lastRead;
  }

  /// The number of register operations in flight.
  public int open() {
    return evidence.recorder().open();
  }

  /// The number of transactions recorded for the checkers.
  public int transactions() {
    return evidence.transactional().size();
  }

  /// The register history.
  public List<Operation> history() {
    return evidence.recorder().history();
  }

  /// Runs the checkers. `isCalm` means that all leader changes were planned.
  public void judge(boolean isCalm) {
    evidence
        .complaint(isCalm)
        .ifPresent(found ->
            cluster.violated(
                new Violation(
                    found.invariant(), found.why(), found.evidence(), found.operations())));
  }
}
