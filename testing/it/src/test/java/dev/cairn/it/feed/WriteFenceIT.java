package dev.cairn.it.feed;

import static dev.cairn.it.cluster.RealCluster.DEADLINE;
import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.OfficialTransaction;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.fence.WriteFences;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A write fence through restarts and the loss of PD, and as TiKV's clients see it.
final class WriteFenceIT {
  private static final String REFUSAL = "the request had no effect, because this cluster";
  private static final String REFUSALS = "cairn_write_fence_refusals_total";

  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(1);

  private final RealCluster cluster = CLUSTER.cluster();
  private final Member store = cluster.stores().getFirst();
  private ClusterConnection connection;
  private WriteFences fences;

  @BeforeEach
  void connect() {
    connection = cluster.caller().connect(DEADLINE);
    fences = new WriteFences(connection);
  }

  @AfterEach
  void removeTheFence() {
    try (var _ = connection) {
      Ctl.run(cluster, "fence", "remove").assertSuccess();
      put();
    }
  }

  private WriteFence fence() {
    return fences.put(
        WriteFence.of(WriteFence.WHOLE_CLUSTER, WriteFence.Reason.CUT_OVER, 0, ByteString.EMPTY));
  }

  private void put() {
    try (var client = cluster.cairnClient().connect()) {
      client.raw().put("key", "value");
    }
  }

  private void assertRefused() {
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(this::put)
        .withMessageContaining(REFUSAL);
  }

  @Test
  void clientJavaReportsTheRefusalWithoutRetryingARawWrite() {
    fence();
    fences.awaitEnforced(DEADLINE);

    try (var client = cluster.client()) {
      var key = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("java");
      double before = store.metric(REFUSALS);
      assertThatThrownBy(() -> client.raw().put(key, key)).hasStackTraceContaining(REFUSAL);
      assertThat(store.metric(REFUSALS) - before).isEqualTo(1);
    }
    try (var client = OfficialClient.connectTransactional(cluster.pdAddresses())) {
      var txn = new OfficialTransaction(client, client.timestamp(), Map.of("java", "1"), 3_000);
      assertThatThrownBy(txn.withShortBackoff()::prewrite).hasStackTraceContaining(REFUSAL);
    }
  }

  @Test
  void clientGoReportsTheRefusalAsAnAbort(@TempDir Path programs) {
    GoExamples.build("./quickstart", programs);
    fence();
    fences.awaitEnforced(DEADLINE);

    var quickStart = programs.resolve("quickstart").toString();
    try (var program = ExternalProgram.start(quickStart, cluster.pdAddresses())) {
      assertThat(program.awaitExit(DEADLINE)).isEqualTo(1);
      assertThat(program.output()).contains(REFUSAL).doesNotContain("undetermined");
    }
  }

  @Test
  void aStoreThatWasDownIsNamedAndLearnsTheFenceBeforeItTakesWrites() {
    store.process().kill();
    fence();

    assertThatExceptionOfType(WriteFenceException.class)
        .isThrownBy(() -> fences.awaitEnforced(Duration.ofMillis(200)))
        .withMessageContaining(store.address());
    assertThat(Ctl.run(cluster, "fence").checkedOutput())
        .containsPattern("\\(all\\) +cut-over")
        .containsPattern("warning: .*" + store.address());
    assertThat(cluster.cairn("status").output())
        .containsPattern("write fence +The cluster refuses writes \\(cut-over\\)");

    cluster.start();
    assertRefused();
  }

  @Test
  void aRecoveredPdTakesTheFencesFromAStoreThatWasStopped() {
    var fence = fence();
    fences.awaitEnforced(DEADLINE);

    recoverPd();

    assertRefused();
    awaiting("PD has the fence").until(() -> fences.list().equals(List.of(fence)));
  }

  @Test
  void savedMetadataDoesNotBringBackARemovedFence(@TempDir Path directory) {
    var file = directory.resolve("metadata").toString();
    var fence = fence();
    Ctl.run(cluster, "metadata", "save", file).assertSuccess();
    fences.remove(fence);
    fences.awaitEnforced(DEADLINE);

    recoverPd("--from-file", file);

    put();
    awaiting("PD has no fence").until(() -> fences.list().isEmpty());
  }

  /// Loses PD's data while no store runs.
  private void recoverPd(String... flags) {
    store.process().kill();
    cluster.pd().process().kill();
    cluster.pd().wipe();
    cluster.pd().process().start();
    var line = cluster.caller().line("pd-recover", "--store-dirs", store.dataDir().toString());
    line.addAll(List.of(flags));
    Command.cairn(line).assertSuccess();
    cluster.start();
  }
}
