package dev.cairn.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.OfficialBank;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Full and log backup under load and faults, the loss of the whole cluster, and a restore to a
/// point in time, seen through the official client.
final class BackupIT {
  private static final List<String> PREFIXES = List.of("a", "g", "n", "t");
  private static final ByteString RAW_KEY = ByteString.copyFromUtf8(RawPairs.START);

  /// The data as of a timestamp.
  private record State(long ts, Map<String, String> balances, Map<String, String> rawPairs) {}

  @Tag("soak")
  @Test
  void aWipedClusterIsRestoredFromAnEncryptedDirectory(@TempDir Path directory) throws IOException {
    // This destination signals a store.
    run(new DirectoryDestination(directory), RealCluster::pds);
  }

  @Test
  void aWipedClusterIsRestoredFromEncryptedObjectsInS3(@TempDir Path directory) throws IOException {
    try (var s3 = new S3Destination(directory)) {
      // PD and one store stay processes, whose logs also have what libraries say about credentials.
      run(s3, cluster -> cluster.stores().subList(1, 3));
    }
  }

  private static void run(Destination destination, Function<RealCluster, List<Member>> inProcess)
      throws IOException {
    try (var cluster =
        RealCluster.withStores(3)
            .stableLeaders()
            // Leaders move only when the test moves them, so that flushes can be counted.
            .pdSettings("schedule.leader-schedule-limit=0", "schedule.hot-region-schedule-limit=0")
            .inProcess(inProcess)
            .start()) {
      try {
        var commands = new BackupCommands(cluster, destination);
        var middle = backUp(cluster, destination, commands);

        cluster.members().forEach(member -> member.process().close());
        cluster.members().forEach(Member::wipe);
        cluster.members().forEach(member -> member.process().runInProcess());
        cluster.start();
        commands.restorePoint(middle.ts());

        assertRestored(cluster, middle);
        assertNoSecretsInLogs(cluster, destination);
      } catch (AssertionError | RuntimeException failure) {
        cluster.addStateTo(failure);
        throw failure;
      }
    }
  }

  /// Returns a state in the middle of the log. Leaves one store stopped.
  private static State backUp(RealCluster cluster, Destination destination, BackupCommands commands)
      throws IOException {
    try (var client = OfficialClient.connectTransactional(cluster.pdAddresses());
        var rawClient = cluster.client()) {
      split(client, "g", "n");
      cluster.awaitSettled();
      var raw = new RawPairs(rawClient.raw());
      raw.change();
      State middle;
      try (var bank = new OfficialBank(client, PREFIXES)) {
        bank.start();
        commands.startLog();
        raw.change();
        bank.awaitProgress();
        commands.backUpFully();

        raw.change();
        var flushes = new StoreFlushes(cluster, RAW_KEY);
        flushes.assertCallersShareOneFlushAfterTheRunningOne(destination);
        flushes.assertCheckpointsAreServed();

        split(client, "t");
        bank.awaitProgress();
        raw.change();
        killAndRestart(cluster, cluster.awaitLeader(RAW_KEY), bank);

        // A raw change counts from a moment after its write; a flush ends that uncertainty.
        raw.change();
        commands.flushLog();
        bank.awaitProgress();
        long ts = client.timestamp();
        middle = new State(ts, bank.balances(ts), raw.expected());

        raw.change();
        RealCluster.awaiting("other balances than in the middle")
            .until(() -> !bank.balances(client.timestamp()).equals(middle.balances()));
        commands.flushLog();
        bank.stopAndCheck();
      }
      assertThat(commands.logStatus()).contains("running");
      assertAGracefulStopFlushes(cluster, client, destination);
      return middle;
    }
  }

  private static void split(OfficialClient client, String... keys) {
    client
        .session()
        .splitRegionAndScatter(Stream.of(keys).map(key -> key.getBytes(UTF_8)).toList());
  }

  /// The store loses the changes that it has not flushed.
  private static void killAndRestart(RealCluster cluster, Member store, OfficialBank bank) {
    store.process().kill();
    store.process().start();
    bank.awaitProgress();
    cluster.awaitServing(store, RealCluster.DEADLINE);
  }

  private static void assertAGracefulStopFlushes(
      RealCluster cluster, OfficialClient client, Destination destination) {
    var leader = cluster.awaitLeader(RAW_KEY);
    long before = client.timestamp();
    leader.process().stop(RealCluster.DEADLINE);
    assertThat(destination.readLog().flushes())
        .filteredOn(flush -> flush.flushTs() > before && !flush.checkpoints().isEmpty())
        .extracting(flush -> cluster.pdView().storeAddress(flush.store()))
        .contains(leader.address());
  }

  private static void assertRestored(RealCluster cluster, State expected) {
    try (var client = OfficialClient.connectTransactional(cluster.pdAddresses());
        var rawClient = cluster.client()) {
      long now = client.timestamp();
      assertThat(now).isGreaterThan(expected.ts());
      var reader = client.session().createKVClient();
      var balances = new TreeMap<String, String>();
      for (var account : expected.balances().keySet()) {
        var key = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8(account);
        balances.put(account, reader.get(key, now).toStringUtf8());
      }
      assertThat(balances).isEqualTo(expected.balances());
      assertThat(new RawPairs(rawClient.raw()).stored()).isEqualTo(expected.rawPairs());
    }
  }

  /// Covers the servers and the output of the commands.
  private static void assertNoSecretsInLogs(RealCluster cluster, Destination destination)
      throws IOException {
    try (var logs = Files.newDirectoryStream(cluster.home(), "*.log")) {
      for (var log : logs) {
        assertThat(log).content(UTF_8).doesNotContain(destination.secrets());
      }
    }
  }
}
