package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.RollingUpgrade;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ReleaseCheckTest {
  @AutoClose private final FakePd pd;

  ReleaseCheckTest() throws IOException {
    pd = new FakePd();
  }

  private Optional<String> refusal(String storeVersion, boolean answers) {
    pd.responses.put(
        "/dashboard/api/topology",
        "{'stores': [{'address': 'a:1', 'cairnVersion': '%s'}]}".formatted(storeVersion));
    var store =
        new Registration(
            Server.Kind.STORE, "a:1", new HostPort("a", 1), "1", 0, false, "", answers, "");
    return new ReleaseCheck(pd.client)
        .refusal(new ClusterState("", List.of(store), 0, 0, List.of()));
  }

  @Test
  void anOlderPdIsRefusedOnlyWhileItRuns() {
    pd.setReplication("", false, null);

    assertThat(refusal("", true)).contains(RollingUpgrade.refusal("the PD leader"));
    assertThat(new ReleaseCheck(pd.client).refusal(ClusterState.unknown("stopped"))).isEmpty();
  }

  @Test
  void anOlderStoreIsRefusedOnlyWhileItRuns() {
    pd.setReplication("", false, "");

    assertThat(refusal("0.4.0-SNAPSHOT", true))
        .contains(RollingUpgrade.refusal("the store at a:1"));
    assertThat(refusal("0.4.0-SNAPSHOT", false)).isEmpty();
    assertThat(refusal("0.5.0-SNAPSHOT", true)).isEmpty();
  }
}
