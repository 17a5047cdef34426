package dev.cairn.pd.metadata.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class DefinitionQuotaTest {
  /// Gives each kind 1,000 bytes.
  private static final long HEAP_BYTES = 64_000;

  private final MetaStore meta = new MapMetaStore();

  private static MetaBatch label(String id, int bytes) {
    return new MetaBatch().put(MetaKeys.regionLabel(id), new byte[bytes]);
  }

  @Test
  void aBatchBeyondTheLimitOfItsKindChangesNothing() {
    var quota = new DefinitionQuota(meta, HEAP_BYTES);
    quota.apply(label("a", 600));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> quota.apply(label("b", 600)))
        .withMessageContainingAll("Region label rules", "limit is 1000");
    assertThat(meta.get(MetaKeys.regionLabel("b"))).isNull();

    quota.apply(new MetaBatch().put(MetaKeys.keyspace(1), new byte[600]));
    quota.apply(label("b", 600).delete(MetaKeys.regionLabel("a")));
    quota.apply(label("b", 900));
  }

  @Test
  void recordsFromALargerHeapCanShrinkButNotGrow() {
    meta.apply(label("a", 5_000));
    var quota = new DefinitionQuota(meta, HEAP_BYTES);
    assertThatIllegalArgumentException().isThrownBy(() -> quota.apply(label("b", 1)));
    quota.apply(label("a", 5_000));
    quota.apply(label("a", 10));
    quota.apply(label("b", 1));
  }
}
