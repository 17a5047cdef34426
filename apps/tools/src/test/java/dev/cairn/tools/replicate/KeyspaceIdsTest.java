package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import kvproto.cairnpb.GetDefinitionsResponse;
import org.junit.jupiter.api.Test;

final class KeyspaceIdsTest {
  private static GetDefinitionsResponse cluster(String... namesById) {
    var cluster = GetDefinitionsResponse.newBuilder();
    for (int id = 0; id < namesById.length; id++) {
      cluster.addKeyspacesBuilder().setId(id).setName(namesById[id]);
    }
    return cluster.build();
  }

  @Test
  void aNewStandbyMayHaveOnlyKeyspacesWithThePrimarysIds() {
    var primary = cluster("DEFAULT", "shop", "billing");

    KeyspaceIds.requireNoOthers(primary, cluster("DEFAULT", "shop"));
    assertThatThrownBy(() -> KeyspaceIds.requireNoOthers(primary, cluster("DEFAULT", "billing")))
        .hasMessageContaining("keyspace billing has the id 1 on the standby");
  }
}
