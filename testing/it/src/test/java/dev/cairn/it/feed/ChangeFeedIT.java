package dev.cairn.it.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A Go program and a standby follow the Go bank through splits and a leader kill. Then the whole
/// primary is killed under load, and the standby is cut over.
final class ChangeFeedIT {
  @RegisterExtension static final ClusterExtension PRIMARY = ClusterExtension.inProcess(3);

  @TempDir Path directory;

  @Test
  void aGoFollowerAndTheStandbyHaveExactBalances() throws IOException {
    GoExamples.build("./bank", directory);
    GoExamples.build(Path.of("src/test/go/feed.go").toAbsolutePath().toString(), directory);
    var primary = PRIMARY.cluster();
    primary.awaitReplicated();
    var pd = primary.pdAddresses();
    try (var standby = RealCluster.withStores(1).replicas(1).inProcess().start();
        var feed = ExternalProgram.start(directory.resolve("feed").toString(), pd);
        var client = CairnClients.patient(pd).connect()) {
      feed.awaitOutput("resolved ");
      var to = standby.pdAddresses();
      try (var bank =
              ExternalProgram.start(
                  directory.resolve("bank").toString(),
                  "-pd",
                  pd,
                  "-duration=1h",
                  GoExamples.BANK_PAUSE);
          var replicator =
              new CairnProcess(
                  "replicate",
                  directory.resolve("replicate.log"),
                  List.of("replicate", "--from", pd, "--to", to))) {
        GoExamples.awaitTransfers(bank);
        replicator.start();
        awaitStandby(to, client.txn().timestamp());
        Ctl.run(primary, "split", "--txn", "account/3", "account/7").assertSuccess();
        feed.awaitOutput("regions 3");
        assertFollows(feed, client);
        replicator.kill();
        replicator.start();
        primary.awaitLeader(ByteString.EMPTY).process().kill();
        GoExamples.awaitTransfers(bank);
        assertFollows(feed, client);
        long beforeKill = client.txn().timestamp();
        awaitStandby(to, beforeKill);
        assertReported(primary);
        primary.members().forEach(member -> member.process().sendKill());
        bank.kill();
        primary.members().forEach(member -> member.process().kill());
        long cutAt =
            timestamp(Command.cairn(List.of("replicate", "--to", to, "--cut-over", "--force")));
        assertThat(cutAt).isGreaterThan(beforeKill);
        // The replicator must not write again when the primary returns.
        primary.start();
        assertThat(replicator.awaitExit(RealCluster.DEADLINE)).as(replicator.output()).isZero();
        primary.awaitReplicated();
        assertEqualAt(cutAt, pd, to);
      }
    }
  }

  private static void assertEqualAt(long timestamp, String from, String to) {
    try (var primary = CairnClients.patient(from).connect();
        var standby = CairnClients.patient(to).connect()) {
      var copy = standby.txn().snapshot();
      assertThat(
              copy.scan(Range.prefix("account/")).stream()
                  .mapToInt(account -> Integer.parseInt(account.valueString()))
                  .sum())
          .isEqualTo(1_000);
      assertThat(copy.scan(Range.all()).toList())
          .isEqualTo(primary.txn().snapshotAt(timestamp).scan(Range.all()).toList());
    }
  }

  private static void assertReported(RealCluster primary) {
    RealCluster.awaiting("the dashboard and the metrics show the feeds")
        .untilAsserted(() -> {
          assertThat(primary.pd().get("/dashboard/api/feeds").body())
              .contains("subscriptions", "checkpointTime");
          assertThat(primary.pd().get("/metrics").body())
              .contains("cairn_standby_checkpoint_seconds{");
          assertThat(primary.stores())
              .anyMatch(
                  store -> store.process().isAlive() && store.metric("cairn_cdc_rows_total") > 0);
        });
  }

  private static void assertFollows(ExternalProgram feed, CairnClient client) {
    long now = client.txn().timestamp();
    var report = Pattern.compile("resolved (\\d+) regions \\d+ balances map\\[(.*)]");
    var found =
        RealCluster.awaiting("the Go program's resolved ts")
            .until(
                () ->
                    report
                        .matcher(feed.output())
                        .results()
                        .filter(line -> Long.parseLong(line.group(1)) > now)
                        .findFirst(),
                line -> line.isPresent() || feed.hasExited());
    assertThat(feed.hasExited()).as(feed.logTail(30)).isFalse();
    var line = found.orElseThrow();
    assertThat(
            client.txn().snapshotAt(Long.parseLong(line.group(1))).scan(Range.prefix("account/")))
        .map(pair -> pair.keyString() + ":" + pair.valueString())
        .containsExactly(line.group(2).split(" "));
  }

  private static void awaitStandby(String to, long timestamp) {
    RealCluster.awaiting("the standby")
        .until(
            () -> Command.cairn(List.of("replicate", "--to", to, "--status")),
            status -> timestamp(status) > timestamp);
  }

  private static long timestamp(Command command) {
    var found = Pattern.compile("consistent at (\\d+)").matcher(command.output());
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }
}
