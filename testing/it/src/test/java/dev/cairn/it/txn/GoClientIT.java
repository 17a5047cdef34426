package dev.cairn.it.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Builds and runs the programs in `clients/examples/go`, which use client-go.
final class GoClientIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  @TempDir static Path programs;

  @BeforeAll
  static void build() {
    GoExamples.build("./...", programs);
  }

  @Test
  void quickStartCommitsItsKeyAndIsInTheReadme() throws IOException {
    var pd = CLUSTER.cluster().pdAddresses();
    try (var program = ExternalProgram.start(programs.resolve("quickstart").toString(), pd);
        var client = CairnClients.patient(pd).connect()) {
      assertThat(program.awaitSuccess(RealCluster.DEADLINE).lines()).contains("hello");
      assertThat(client.txn().snapshot().get("message")).contains("hello");
    }
    var source = Files.readString(GoExamples.SOURCES.resolve("quickstart/main.go"));
    assertThat(Path.of("../../README.md"))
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
            programs.resolve("bank").toString(),
            "-pd",
            pd,
            "-duration=1h",
            GoExamples.BANK_PAUSE)) {
      GoExamples.awaitTransfers(bank);
      var leader = cluster.awaitLeader(ByteString.EMPTY);
      leader.process().kill();
      GoExamples.awaitTransfers(bank);
      leader.process().start();

      cluster.awaitServing(leader, RealCluster.DEADLINE);
      cluster.awaitReplicated();
      GoExamples.stopAndAudit(bank, pd);
    }
  }
}
