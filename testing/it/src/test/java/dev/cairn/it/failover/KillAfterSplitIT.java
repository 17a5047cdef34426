package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.encryption.EncryptionSettings;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.server.StoppedStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills the only store with SIGKILL after a split that it has not flushed.
final class KillAfterSplitIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.withStoreProcesses(1);

  @Test
  void aStartAndAnOfflineSurveyBothFindTheNewRegion() {
    var cluster = CLUSTER.cluster();
    var store = cluster.stores().getFirst();
    try (var client = cluster.cairnClient().connect()) {
      client.raw().put("a", "before");
      cluster.splitAndScatter(List.of("m"));
      client.raw().put("b", "after");
      store.process().kill();
      cluster.start();

      assertThat(client.raw().get("a")).contains("before");
      assertThat(client.raw().get("b")).contains("after");
      assertThat(store.process().output()).contains("region split replayed after a crash");
    }

    store.process().kill();
    assertThat(
            StoppedStore.survey(SystemEnv.create(), store.dataDir(), EncryptionSettings.OFF)
                .regions())
        .hasSize(2);
  }
}
