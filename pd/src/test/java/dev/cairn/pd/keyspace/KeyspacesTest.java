package dev.cairn.pd.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.meta.MapMetaStore;
import java.util.HashMap;
import java.util.Map;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class KeyspacesTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final Keyspaces keyspaces = open();

  private Keyspaces open() {
    return new Keyspaces(meta, SystemEnv.create().clock());
  }

  @Test
  void thereIsAlwaysTheDefaultOne() {
    assertThat(keyspaces.get(Keyspaces.DEFAULT).getId()).isZero();
    assertThat(open().from(0)).isEqualTo(keyspaces.from(0));
    assertThatThrownBy(() -> keyspaces.change(0, KeyspaceState.DISABLED))
        .hasMessageContaining("default keyspace");
  }

  @Test
  void eachHasAnIdOfItsOwnForGood() {
    var shop = keyspaces.create("shop", Map.of("owner", "ann"));
    assertThat(shop.getId()).isEqualTo(1);
    assertThat(shop.getConfigMap()).containsEntry("owner", "ann");
    keyspaces.change(1, KeyspaceState.DISABLED);
    keyspaces.change(1, KeyspaceState.ARCHIVED);
    keyspaces.change(1, KeyspaceState.TOMBSTONE);
    var again = open();
    assertThat(again.create("bank", Map.of()).getId()).isEqualTo(2);
    assertThat(again.from(1)).extracting(KeyspaceMeta::getName).containsExactly("shop", "bank");
    assertThatThrownBy(() -> again.create("shop", Map.of()))
        .hasMessageContaining("keyspace already exists");
    assertThatThrownBy(() -> again.create("my shop", Map.of()))
        .hasMessageContaining("letters, digits");
  }

  @Test
  void itsStatesFollowEachOther() {
    keyspaces.create("shop", Map.of());
    assertThatThrownBy(() -> keyspaces.change(1, KeyspaceState.ARCHIVED))
        .hasMessageContaining("shop is enabled and cannot become archived")
        .hasMessageContaining("DISABLED");
    assertThatThrownBy(() -> keyspaces.change(2, KeyspaceState.ENABLED))
        .hasMessageContaining("keyspace does not exist");
  }

  @Test
  void whatIsKeptWithItCanBeChangedWhileItLives() {
    keyspaces.create("shop", Map.of("a", "1", "b", "2"));
    Map<String, @Nullable String> changes = new HashMap<>();
    changes.put("a", null);
    changes.put("b", "3");
    assertThat(keyspaces.configure("shop", changes).getConfigMap())
        .containsEntry("b", "3")
        .doesNotContainKey("a");
    keyspaces.change(1, KeyspaceState.DISABLED);
    keyspaces.change(1, KeyspaceState.ARCHIVED);
    assertThatThrownBy(() -> keyspaces.configure("shop", changes)).hasMessageContaining("archived");
  }
}
