package dev.cairn.it.combined;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.Load;
import dev.cairn.it.load.Progress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The clients of all roles, and the threads that run their workloads. Each thread pauses between
/// its steps, so the load needs only part of a core.
final class AllFeaturesLoad extends Load {
  /// Short enough that faults leave calls undetermined.
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /// The short run of the full tier shares the processors with other tests.
  private static final long SLOWDOWN =
      Long.getLong("it.combined.minutes", 0) > 0 ? 1 : TestSize.of(2, 1);

  private static final Duration RAW_PAUSE = Duration.ofMillis(100 * SLOWDOWN);
  private static final Duration PAUSE = Duration.ofMillis(300 * SLOWDOWN);

  private final SecuredSite cluster;
  private final Map<Keyspace, History> histories;
  private final SplittableRandom random;
  private final Map<ClientKey, CairnClient> clients = new HashMap<>();
  private final FunctionCounter functionCounter = new FunctionCounter();
  private final GatewayWorkload gateway;
  private final HttpCounter http;
  private final Pacer pacer = new Pacer();
  private @Nullable FollowedWorkloads followed;
  private int users;

  private record ClientKey(Role role, Keyspace keyspace) {}

  AllFeaturesLoad(
      SecuredSite cluster,
      Map<Keyspace, History> histories,
      Progress progress,
      SplittableRandom random) {
    super(progress, RealCluster.DEADLINE);
    this.cluster = cluster;
    this.histories = histories;
    this.random = random;
    this.gateway = new GatewayWorkload(cluster);
    this.http = new HttpCounter(cluster, progress);
  }

  /// Opens the banks and starts the threads.
  void openAndStart() {
    RecordedTransaction.expectAllKinds(progress());
    Bank.ABANDONED.open(user(Role.WRITER, Keyspace.SHARED));
    var abandoned = user(Role.WRITER, Keyspace.SHARED);
    add(abandoned, PAUSE, new AbandonedLocks(abandoned, user(Role.READER, Keyspace.SHARED)));

    var raw = addWorkloads(Keyspace.SHARED, List.of(Role.WRITER, Role.ADMIN, Role.READER));
    addWorkloads(Keyspace.TENANT, List.of(Role.TENANT));
    add(Role.WRITER, Keyspace.SHARED, RAW_PAUSE, functionCounter::increments);
    add(Role.READER, Keyspace.SHARED, PAUSE.multipliedBy(3), FunctionCounter::reads);
    add(Role.READER, Keyspace.SHARED, PAUSE, functionCounter::watches);
    add(Role.TENANT, Keyspace.SHARED, PAUSE.multipliedBy(3), FunctionCounter::denials);
    add(Role.WRITER, Keyspace.SHARED, PAUSE, gateway::exports);
    add(Role.WRITER, Keyspace.SHARED, PAUSE, _ -> http.start());
    var counter = new LockedCounter();
    add(Role.WRITER, Keyspace.SHARED, PAUSE, counter::workload);
    add(Role.ADMIN, Keyspace.SHARED, PAUSE, counter::workload);
    for (var role : List.of(Role.READER, Role.TENANT, Role.MONITOR)) {
      var user = user(role, Keyspace.SHARED);
      add(user, PAUSE, new DeniedCalls(user, raw));
    }
    Bank.MAIN.open(user(Role.PRODUCER, Keyspace.FOLLOWED));
    add(Role.PRODUCER, Keyspace.FOLLOWED, PAUSE, Bank.MAIN::transfers);
    followed = new FollowedWorkloads(cluster, this, progress());
    start();
  }

  /// Returns the raw registers. The first role opens the bank.
  private Registers addWorkloads(Keyspace keyspace, List<Role> roles) {
    long openedTs = Bank.MAIN.open(user(roles.getFirst(), keyspace));
    var raw = new Registers(Registers.RAW);
    var transactional = new Registers(Registers.TRANSACTIONAL);
    add(roles.getLast(), keyspace, PAUSE, WatchedBank::new);
    for (var role : roles) {
      add(role, keyspace, RAW_PAUSE, raw::workload);
      add(role, keyspace, PAUSE, transactional::workload);
      add(role, keyspace, PAUSE, user -> Bank.MAIN.audits(user, openedTs));
      if (role != Role.READER) {
        add(role, keyspace, PAUSE, Bank.MAIN::transfers);
      }
    }
    return raw;
  }

  /// A new user on the role's client.
  User user(Role role, Keyspace keyspace) {
    var client =
        clients.computeIfAbsent(
            new ClientKey(role, keyspace),
            _ ->
                cluster
                    .client(role, keyspace)
                    .timeout(CALL_TIMEOUT)
                    .requestTimeout(REQUEST_TIMEOUT)
                    .connect());
    return new User(users++, role, client, random.split(), histories.get(keyspace), progress());
  }

  private void add(
      Role role, Keyspace keyspace, Duration pause, Function<User, Runnable> workload) {
    var user = user(role, keyspace);
    add(user, pause, workload.apply(user));
  }

  private void add(User user, Duration pause, Runnable step) {
    addThread(user, step, stepNanos -> pacer.pauseAfter(stepNanos, pause, user.random()));
  }

  /// For steps that wait for other things than the servers, and so say nothing about their load.
  void addUnpaced(User user, Duration pause, Runnable step) {
    addThread(user, step, _ -> Duration.ofNanos(user.random().nextLong(2 * pause.toNanos())));
  }

  private void addThread(User user, Runnable step, LongFunction<Duration> pauseAfter) {
    add(
        user.role() + "-" + user.number(),
        () -> {
          long start = History.now();
          attempt(user, step);
          sleep(pauseAfter.apply(History.now() - start));
        });
  }

  /// Tolerates the errors that faults, other transactions and GC cause, but no denial.
  private static void attempt(User user, Runnable step) {
    try {
      step.run();
    } catch (CairnException e) {
      var message = String.valueOf(e.getMessage());
      boolean isTooOld = message.contains("below the GC safe point");
      if (e.code() == ErrorCode.BUG
          || message.contains("permission denied")
          || (e instanceof RejectedException && !isTooOld)) {
        throw e;
      }
      user.progress().count("errors: " + e.getClass().getSimpleName());
    }
  }

  /// Null before the start.
  @Nullable FollowedWorkloads followed() {
    return followed;
  }

  HttpCounter http() {
    return http;
  }

  GatewayWorkload gateway() {
    return gateway;
  }

  FunctionCounter functionCounter() {
    return functionCounter;
  }

  @Override
  public void stop() {
    super.stop();
    if (followed != null) {
      followed.close();
    }
  }

  @Override
  public void close() {
    try {
      stop();
    } finally {
      gateway.close();
      http.close();
      clients.values().forEach(CairnClient::close);
    }
  }
}
