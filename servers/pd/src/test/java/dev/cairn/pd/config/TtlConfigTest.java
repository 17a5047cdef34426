package dev.cairn.pd.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TtlConfigTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private final TtlConfig values = open();

  private TtlConfig open() {
    return new TtlConfig(meta, clock, "test");
  }

  @Test
  void anOverrideLastsForItsTtlAcrossLeaderChanges() {
    values.put(Map.of("a", "1 2", "b", "3"), Duration.ofSeconds(10));
    clock.advance(Duration.ofSeconds(5));
    values.put(Map.of("b", "4"), Duration.ofSeconds(10));
    assertThat(values.active()).isEqualTo(Map.of("a", "1 2", "b", "4"));
    assertThat(open().active()).isEqualTo(values.active());
    clock.advance(Duration.ofSeconds(5));
    assertThat(values.active()).isEqualTo(Map.of("b", "4"));
    assertThat(open().active()).isEqualTo(values.active());
    assertThat(values.remainingTtl("b")).isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void aZeroTtlRemovesTheOverride() {
    values.put(Map.of("a", "1", "b", "2"), Duration.ofMinutes(5));
    values.put(Map.of("a", "7"), Duration.ZERO);
    assertThat(values.active()).isEqualTo(Map.of("b", "2"));
    assertThat(open().active()).isEqualTo(values.active());
  }
}
