package dev.cairn.it.txn;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Builds and runs the bank in `clients/examples/go`, which uses client-go.
final class GoClientIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  @TempDir static Path programs;

  @BeforeAll
  static void build() {
    GoExamples.build("./bank", programs);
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
