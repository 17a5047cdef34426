package dev.cairn.pd.api.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MethodLimitRegistryTest {
  private static final String METHOD = "GetRegion";

  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();

  private MethodLimitRegistry limits() {
    return new MethodLimitRegistry(meta, clock, Set.of(METHOD, "GetStore"));
  }

  private static MethodLimiter limiter(MethodLimitRegistry limits) {
    return Objects.requireNonNull(limits.limiter(METHOD));
  }

  private static int acquire(MethodLimiter limiter, int calls) {
    int entered = 0;
    for (int i = 0; i < calls; i++) {
      entered += limiter.tryAcquire() ? 1 : 0;
    }
    return entered;
  }

  @Test
  void nothingIsLimitedByDefault() {
    assertThat(limits().limiter(METHOD)).isNull();
    assertThat(limits().isEnabled()).isTrue();
    assertThat(limits().all()).isEmpty();
  }

  @Test
  void qpsLimitIsEnforced() {
    var limits = limits();
    limits.setLimit(METHOD, new MethodLimit(100, 0));
    var limiter = limiter(limits);
    assertThat(acquire(limiter, 1_000)).isEqualTo(100);
    clock.advance(Duration.ofMillis(500));
    assertThat(acquire(limiter, 1_000)).isEqualTo(50);
    clock.advance(Duration.ofHours(1));
    assertThat(acquire(limiter, 1_000)).isEqualTo(100);
    limits.setLimit(METHOD, new MethodLimit(0.5, 0));
    assertThat(acquire(limiter(limits), 5)).isEqualTo(1);
  }

  @Test
  void concurrencyLimitIsEnforced() {
    var limits = limits();
    limits.setLimit(METHOD, new MethodLimit(0, 3));
    var limiter = limiter(limits);
    assertThat(acquire(limiter, 10)).isEqualTo(3);
    limiter.release();
    assertThat(acquire(limiter, 10)).isEqualTo(1);
  }

  @Test
  void limitsSurviveALeaderChange() {
    limits().setLimit(METHOD, new MethodLimit(100.5, 7));
    assertThat(limits().all()).containsOnlyKeys(METHOD);
    assertThat(limits().all().get(METHOD)).isEqualTo(new MethodLimit(100.5, 7));
    limits().setEnabled(false);
    assertThat(limits().limiter(METHOD)).isNull();
    limits().setEnabled(true);
    limits().setLimit(METHOD, MethodLimit.NONE);
    assertThat(limits().all()).isEmpty();
  }

  @Test
  void invalidLimitsAreRejected() {
    assertThatThrownBy(() -> limits().setLimit("GetRegions", new MethodLimit(1, 1)))
        .hasMessage("unknown method 'GetRegions'");
    assertThatThrownBy(() -> new MethodLimit(-1, 0)).hasMessageContaining("must not be negative");
    assertThatThrownBy(() -> new MethodLimit(Double.NaN, 0))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
