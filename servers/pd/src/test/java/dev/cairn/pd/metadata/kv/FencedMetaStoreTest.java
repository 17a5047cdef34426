package dev.cairn.pd.metadata.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class FencedMetaStoreTest {
  @Test
  void aFencedStoreHasNoLeaseAndTakesNoChanges() {
    var meta = new FencedMetaStore(new MapMetaStore(), () -> true);
    meta.apply(new MetaBatch().put(MetaKeys.ID_BOUND, 1));
    assertThat(meta.hasLease()).isTrue();
    meta.fence();
    assertThat(meta.hasLease()).isFalse();
    assertThatThrownBy(() -> meta.apply(new MetaBatch().put(MetaKeys.ID_BOUND, 2)))
        .hasMessageContaining("not leader");
    assertThat(MetaNumberCodec.read(meta, MetaKeys.ID_BOUND, 0)).isEqualTo(1);
  }
}
