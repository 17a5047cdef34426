package dev.cairn.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Builds and runs the programs in `examples/go`, which use client-go.
final class GoClientIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.shared();

  private static final Path SOURCES = Path.of("..", "examples", "go");
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
  private static final Pattern DONE = Pattern.compile("done: (\\d+) transfers");

  @TempDir static Path programs;

  @BeforeAll
  static void build() {
    assumeTrue(ExternalProgram.isInstalled("go"), "Go is not installed");
    try (var build =
        ExternalProgram.start(
            "go",
            "-C",
            SOURCES.toString(),
            "build",
            "-buildvcs=false",
            "-o",
            programs + "/",
            "./...")) {
      build.awaitSuccess(BUILD_TIMEOUT);
    }
  }

  @Test
  void quickStartCommitsItsKeyAndIsInTheReadme() throws IOException {
    var pd = CLUSTER.cluster().pdAddresses();
    try (var program = ExternalProgram.start(programs.resolve("quickstart").toString(), pd);
        var client = CairnClients.patient(pd).connect()) {
      assertThat(program.awaitSuccess(RealCluster.DEADLINE).lines()).contains("hello");
      assertThat(client.txn().snapshot().get("greeting")).contains("hello");
    }
    var source = Files.readString(SOURCES.resolve("quickstart/main.go"));
    assertThat(Path.of("../README.md"))
        .content(UTF_8)
        .contains("```go\n" + source.substring(source.indexOf("func run")) + "```");
  }

  @Test
  void theBankTransfersEachAmountOnceThroughALeaderKill() {
    var cluster = CLUSTER.cluster();
    cluster.awaitReplicated();
    var pd = cluster.pdAddresses();
    try (var bank =
            ExternalProgram.start(
                programs.resolve("bank").toString(), "-pd", pd, "-duration", "1h");
        var client = CairnClients.patient(pd).connect()) {
      awaitProgress(bank);
      var leader = cluster.awaitLeader(ByteString.EMPTY);
      leader.process().kill();
      awaitProgress(bank);
      leader.process().start();
      // The next class reuses the cluster.
      cluster.awaitServing(leader, RealCluster.DEADLINE);
      cluster.awaitReplicated();
      bank.terminate();

      var done = DONE.matcher(bank.awaitSuccess(RealCluster.DEADLINE));
      assertThat(done.find()).isTrue();
      var snapshot = client.txn().snapshot();
      assertThat(snapshot.scan(Range.prefix("transfer/"))).hasSize(Integer.parseInt(done.group(1)));
      assertThat(
              snapshot.scan(Range.prefix("account/")).stream()
                  .mapToInt(account -> Integer.parseInt(account.valueString()))
                  .sum())
          .isEqualTo(1_000);
    }
  }

  /// Waits for two reports, since the transfers of the first may be earlier ones.
  private static void awaitProgress(ExternalProgram bank) {
    long before = reports(bank);
    RealCluster.awaiting("more transfers")
        .until(() -> bank.hasExited() || reports(bank) >= before + 2);
    assertThat(bank.hasExited()).as(bank.output()).isFalse();
  }

  private static long reports(ExternalProgram bank) {
    return bank.output().lines().filter(line -> line.endsWith("transfers so far")).count();
  }
}
