package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.combined.RestorePoint.Data;
import dev.cairn.it.hosts.Network;
import dev.cairn.it.load.FalsifiedHistories;
import dev.cairn.it.load.Progress;
import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.LinearizabilityChecker;
import dev.cairn.sim.check.LinearizabilityVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs three PD members and three stores on their own hosts, with mutual TLS, roles, a revocation,
/// encryption, API V2, log backup, quotas and GC, under every [Fault] and [Break]. Then it destroys
/// the cluster, restores it to the end and to a time during a fault, and checks what the clients of
/// all roles saw and what was restored.
///
/// The seed chooses the [Settings] and the faults. `-Dit.combined.minutes=N` repeats the faults for
/// at least that long.
@Tag("seeded")
final class AllFeaturesIT {
  private static final String PAST = "past/";

  private final long seed = Long.getLong("it.seed", System.nanoTime());
  private final Duration length = Duration.ofMinutes(Long.getLong("it.combined.minutes", 0));
  private final Settings settings = new Settings(seed);
  private String finalCount;
  private GatewayWorkload gateway;
  private HttpCounter http;
  private FollowedWorkloads followed;
  private final Progress progress = new Progress();
  private final Map<Keyspace, History> histories =
      Map.of(
          Keyspace.SHARED,
          new History(),
          Keyspace.TENANT,
          new History(),
          Keyspace.FOLLOWED,
          new History());

  /// One during a fault, and one after the load.
  private final List<RestorePoint> restorePoints = new ArrayList<>();

  @Test
  void theHistoryIsConsistentAndARestoreEqualsIt() throws IOException {
    Network.assumeAvailable();
    assumeTrue(ExternalProgram.isInstalled("cc"), "cc is not installed");
    assumeTrue(ExternalProgram.isInstalled("mosquitto"), "mosquitto is not installed");
    Log.info("-Dit.seed=" + seed + ", PD: " + settings.pd());
    try (var network = Network.create();
        var cluster = new SecuredSite(network, settings)) {
      try {
        var backups = new Backups(cluster, network.home());
        start(cluster, backups);
        runLoad(network, cluster, backups);
        assertConsistent();
        restore(cluster, backups);
      } catch (AssertionError | RuntimeException failure) {
        var saved = saveEvidence(network.home());
        throw new AssertionError(
            "-Dit.seed=%d failed; the logs and histories are in %s%n%s%n%s"
                .formatted(seed, saved, followed, cluster.servers().describe()),
            failure);
      } finally {
        progress.counts().forEach((event, count) -> Log.info(event + " " + count));
        histories.forEach((keyspace, history) -> Log.info(keyspace + ": " + history));
      }
    }
  }

  private void start(SecuredSite cluster, Backups backups) {
    cluster
        .servers()
        .stores()
        .forEach(store -> Log.info(store.name() + ": " + settings.store(store.name())));
    cluster.servers().start();
    cluster.servers().awaitReady();
    for (var keyspace : Keyspace.values()) {
      cluster.cairnUntilDone("ctl", "keyspace", "create", keyspace.toString());
    }
    RealCluster.awaiting("the Regions are split").until(cluster::split);
    backups.startLog();
    cluster.cairnUntilDone(
        "function",
        "deploy",
        "--allow=reader",
        "pop",
        Path.of("../../clients/examples/functions/pop.wat").toAbsolutePath().toString());
  }

  private void runLoad(Network network, SecuredSite cluster, Backups backups) throws IOException {
    try (var shared = connect(cluster, Keyspace.SHARED);
        var tenant = connect(cluster, Keyspace.TENANT);
        var ofFollowed = connect(cluster, Keyspace.FOLLOWED);
        var load = new AllFeaturesLoad(cluster, histories, progress, settings.random("load"))) {
      var clients =
          Map.of(Keyspace.SHARED, shared, Keyspace.TENANT, tenant, Keyspace.FOLLOWED, ofFollowed);
      var nemesis = new Nemesis(network, cluster, load, progress, settings.random("faults"));
      Log.info("starting the load");
      load.openAndStart();
      followed = load.followed();
      nemesis.awaitProgress();
      backups.backUpFully();
      backups.setSchedule();
      // After the full backup, so that only the log has these keys.
      BulkImport.run(cluster, network.home());
      cluster.cairnUntilDone("ctl", "quota", "set", "--keyspace", "tenant", "3000");
      cluster.cairnUntilDone("ctl", "quota", "set", "--name", "reader", "100");
      // Not earlier: on a busy machine, GC could pass a backup's timestamp before the command has
      // set its barrier. This life time is the shortest that the client allows for.
      cluster.cairnUntilDone("ctl", "config", "set", "gc-life-time", "10s");
      try (var leaked = new LeakedCertificate(cluster, nemesis)) {
        runFaults(cluster, backups, nemesis, clients, leaked);
        leaked.awaitShutOut();
      }

      Log.info("waiting for the remaining events, the checkpoint and GC");
      followed.finish(nemesis);
      long afterFaults = shared.txn().timestamp();
      nemesis.awaitProgress();
      nemesis.await("every expected event", progress::missing, List::isEmpty);
      nemesis.await("the checkpoint advances", cluster::logCheckpoint, ts -> ts > afterFaults);
      long past = restorePoints.getFirst().ts();
      nemesis.await("GC passes the first restore point", cluster::gcSafePoint, ts -> ts > past);
      nemesis.await("GC deletes records", cluster::hasCollectedGarbage, deleted -> deleted);

      nemesis.await("quotas are charged", cluster::hasChargedQuotas, charged -> charged);
      nemesis.await("failed requests are counted", cluster::hasCountedFailures, counted -> counted);
      awaitKeyRotation(cluster, nemesis);
      load.stop();
      finalCount = load.functionCounter().settle(shared);
      gateway = load.gateway();
      gateway.verify(shared);
      http = load.http();
      http.settle();
      // These reads also remove the abandoned locks, which would delay the flush.
      for (var keyspace : Keyspace.values()) {
        long from = History.now();
        var data = nemesis.await("a scan", () -> Data.read(clients.get(keyspace), ""), _ -> true);
        data.addRegistersTo(histories.get(keyspace), from, History.now());
      }
      takeRestorePoint(nemesis, backups.flushLog(), clients);
      backups.flushLog();
      backups.runSchedule();
      nemesis.assertHealthy();
    }
  }

  private void runFaults(
      SecuredSite cluster,
      Backups backups,
      Nemesis nemesis,
      Map<Keyspace, CairnClient> clients,
      LeakedCertificate leaked)
      throws IOException {
    var breaks = followed.breaks();
    nemesis.await("the first break is ready", () -> followed, _ -> breaks.ready().isPresent());
    long start = History.now();
    var random = settings.random("restore point");
    long pointFrom = start + (long) (length.toNanos() * 0.8 * random.nextDouble());
    int pointRound = random.nextInt(Fault.values().length / 2);
    do {
      var rounds = nemesis.drawRounds();
      for (int i = 0; i < rounds.size(); i++) {
        if (restorePoints.isEmpty() && i == pointRound && History.now() >= pointFrom) {
          // A break changes the past, so the scan of a restore point must not meet one.
          nemesis.awaitEnd(breaks);
          long flushedAt = backups.flushLog();
          leaked.awaitServed();
          nemesis.run(
              rounds.get(i),
              () -> {
                takeRestorePoint(nemesis, flushedAt, clients);
                leaked.revoke();
              });
          breaks.onRestorePoint(restorePoints.getFirst().ts());
        } else {
          nemesis.runWithBreak(rounds.get(i), breaks);
        }
      }
      // PD may have merged them.
      var _ = cluster.split();
    } while (restorePoints.isEmpty() || History.now() - start < length.toNanos());
  }

  /// No server restarts any more, so only time can cause the new keys.
  private static void awaitKeyRotation(SecuredSite cluster, Nemesis nemesis) {
    var before = new HashMap<Member, List<String>>();
    for (var server : cluster.servers().members()) {
      before.put(
          server,
          nemesis.await("data keys", () -> cluster.dataKeys(server), keys -> !keys.isEmpty()));
    }
    before.forEach((server, old) ->
        nemesis.await(
            "a new data key on " + server.name(),
            () -> cluster.dataKeys(server),
            keys -> !old.containsAll(keys)));
  }

  private void takeRestorePoint(
      Nemesis nemesis, long flushedAt, Map<Keyspace, CairnClient> clients) {
    var point =
        nemesis.await("a scan", () -> RestorePoint.take(flushedAt, clients::get), _ -> true);
    Log.info("restore point " + point.ts());
    restorePoints.add(point);
  }

  private static CairnClient connect(SecuredSite cluster, Keyspace keyspace) {
    return cluster.client(Role.ADMIN, keyspace).timeout(RealCluster.DEADLINE).connect();
  }

  private void restore(SecuredSite cluster, Backups backups) {
    Log.info("replacing the cluster");
    cluster.replace();
    var atEnd = restore(cluster, backups, restorePoints.getLast(), "");
    BulkImport.assertPresent(cluster);
    try (var client = connect(cluster, Keyspace.SHARED)) {
      gateway.assertStored(client);
      http.assertStored(client);
      BulkImport.deleteAndUndo(cluster, client.txn().timestamp());
      abortATransaction(cluster, client);
    }
    assertThat(atEnd.get(Keyspace.SHARED).raw()).containsEntry(FunctionCounter.KEY, finalCount);
    assertThat(cluster.cairn("ctl", "quota"))
        .containsPattern("tenant +- +3000")
        .containsPattern("reader +- +- +100");
    assertThat(cluster.cairn("function", "list")).containsPattern("pop .* reader");
    var inPast = restore(cluster, backups, restorePoints.getFirst(), PAST);
    assertThat(cluster.servers().members()).allMatch(member -> member.process().isAlive());
    assertConsistent();
    assertWrongResultsAreRejected(atEnd.get(Keyspace.SHARED), inPast.get(Keyspace.SHARED));
    followed.assertWrongResultsAreRejected(
        atEnd.get(Keyspace.FOLLOWED).transactional(), restorePoints.getLast().ts());
  }

  private static void abortATransaction(SecuredSite cluster, CairnClient client) {
    try (var holder = client.txn().beginPessimistic()) {
      holder.put("aborted", "1");
      cluster.cairn("ctl", "abort", Long.toString(holder.startTimestamp()));
      assertThatThrownBy(holder::commit).hasMessageContaining("aborted by an administrator");
    }
  }

  /// Restores the backups under `prefix`, and adds the result to the histories.
  private Map<Keyspace, Data> restore(
      SecuredSite cluster, Backups backups, RestorePoint point, String prefix) {
    Log.info("restoring to " + point.ts());
    backups.restore(point.ts(), prefix);
    var restored = new EnumMap<Keyspace, Data>(Keyspace.class);
    for (var keyspace : Keyspace.values()) {
      try (var client = connect(cluster, keyspace)) {
        var data = Data.read(client, prefix);
        point.addTo(histories.get(keyspace), data);
        point.assertRestored(keyspace, data);
        restored.put(keyspace, data);
      }
    }
    followed.assertRestored(restored.get(Keyspace.FOLLOWED).transactional(), point.ts());
    return restored;
  }

  private void assertConsistent() {
    Log.info("checking the histories");
    histories.forEach((keyspace, history) ->
        assertThat(history.findAnomaly()).as("an anomaly in the keyspace %s", keyspace).isEmpty());
  }

  /// The checks above must be able to fail.
  private void assertWrongResultsAreRejected(Data atEnd, Data inPast) {
    for (var prefix : List.of(Registers.RAW, Registers.TRANSACTIONAL)) {
      var operations = histories.get(Keyspace.SHARED).operations(prefix);
      assertThat(LinearizabilityChecker.check(FalsifiedHistories.withStaleRead(operations)))
          .isInstanceOf(LinearizabilityVerdict.Violated.class);
    }
    // A backup that has lost the end of its log.
    assertThat(anomalyIfRestored(new Data(inPast.raw(), atEnd.transactional())))
        .isEqualTo("registers are linearizable");
    assertThat(anomalyIfRestored(new Data(atEnd.raw(), inPast.transactional())))
        .isEqualTo(History.SNAPSHOT_INVARIANT);

    var withMoreMoney = new TreeMap<>(atEnd.transactional());
    withMoreMoney.compute(Bank.MAIN.splitKey(), (_, value) -> "1" + value);
    assertThat(anomalyIfRestored(new Data(atEnd.raw(), withMoreMoney))).contains("bank total");
  }

  private String anomalyIfRestored(Data data) {
    var history = histories.get(Keyspace.SHARED).copy();
    restorePoints.getLast().addTo(history, data);
    return history.findAnomaly().map(Anomaly::invariant).orElse("none");
  }

  private Path saveEvidence(Path home) throws IOException {
    var saved = Path.of("target", "all-features-" + seed).toAbsolutePath();
    Member.deleteTree(saved);
    Files.createDirectories(saved);
    try (var logs = Files.newDirectoryStream(home, "*.log")) {
      for (var log : logs) {
        Files.copy(log, saved.resolve(log.getFileName()));
      }
    }
    for (var keyspace : Keyspace.values()) {
      histories.get(keyspace).save(saved.resolve(keyspace + ".history"));
    }
    return saved;
  }
}
