package dev.cairn.pd.service.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.util.HashMap;
import java.util.Map;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class KeyspaceManagerTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final KeyspaceManager keyspaces = open();

  private KeyspaceManager open() {
    return new KeyspaceManager(meta, SystemEnv.create().clock());
  }

  @Test
  void theDefaultKeyspaceAlwaysExists() {
    assertThat(keyspaces.get(KeyspaceManager.DEFAULT).getId()).isZero();
    assertThat(open().listFrom(0)).isEqualTo(keyspaces.listFrom(0));
    assertThatThrownBy(() -> keyspaces.updateState(0, KeyspaceState.DISABLED))
        .hasMessageContaining("default keyspace");
  }

  @Test
  void eachKeyspaceHasAUniquePermanentId() {
    var shop = keyspaces.create("shop", Map.of("owner", "ann"));
    assertThat(shop.getId()).isEqualTo(1);
    assertThat(shop.getConfigMap()).containsEntry("owner", "ann");
    keyspaces.updateState(1, KeyspaceState.DISABLED);
    keyspaces.updateState(1, KeyspaceState.ARCHIVED);
    keyspaces.updateState(1, KeyspaceState.TOMBSTONE);
    var again = open();
    assertThat(again.create("bank", Map.of()).getId()).isEqualTo(2);
    assertThat(again.listFrom(1)).extracting(KeyspaceMeta::getName).containsExactly("shop", "bank");
    assertThatThrownBy(() -> again.create("shop", Map.of()))
        .hasMessageContaining("keyspace already exists");
    assertThatThrownBy(() -> again.create("my shop", Map.of()))
        .hasMessageContaining("letters, digits");
  }

  @Test
  void statesFollowTheTransitionTable() {
    keyspaces.create("shop", Map.of());
    assertThatThrownBy(() -> keyspaces.updateState(1, KeyspaceState.ARCHIVED))
        .hasMessageContaining("shop is enabled and cannot become archived")
        .hasMessageContaining("DISABLED");
    assertThatThrownBy(() -> keyspaces.updateState(2, KeyspaceState.ENABLED))
        .hasMessageContaining("keyspace does not exist");
  }

  @Test
  void theConfigCanBeChangedUntilTheKeyspaceIsArchived() {
    keyspaces.create("shop", Map.of("a", "1", "b", "2"));
    Map<String, @Nullable String> changes = new HashMap<>();
    changes.put("a", null);
    changes.put("b", "3");
    assertThat(keyspaces.updateConfig("shop", changes).getConfigMap())
        .containsEntry("b", "3")
        .doesNotContainKey("a");
    keyspaces.updateState(1, KeyspaceState.DISABLED);
    keyspaces.updateState(1, KeyspaceState.ARCHIVED);
    assertThatThrownBy(() -> keyspaces.updateConfig("shop", changes))
        .hasMessageContaining("archived");
  }

  @Test
  void aChosenIdMustBeFreeAndTheSequenceStaysAboveChosenAndReservedOnes() {
    assertThat(keyspaces.create(101, "shop", Map.of()).getId()).isEqualTo(101);
    assertThatThrownBy(() -> keyspaces.create(101, "bank", Map.of()))
        .hasMessageContaining("shop already has id 101");
    assertThatThrownBy(() -> keyspaces.create(1 << 24, "bank", Map.of()))
        .hasMessageContaining("between 1 and");
    assertThat(keyspaces.nextId()).isEqualTo(102);

    keyspaces.reserveIdsBelow(200);
    keyspaces.reserveIdsBelow(150);
    assertThat(keyspaces.create(7, "old", Map.of()).getId()).isEqualTo(7);
    assertThat(open().create("bank", Map.of()).getId()).isEqualTo(200);
  }
}
