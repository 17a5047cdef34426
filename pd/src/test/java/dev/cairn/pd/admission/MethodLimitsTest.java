package dev.cairn.pd.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.pd.meta.MapMetaStore;
import dev.cairn.pd.meta.TestClock;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MethodLimitsTest {
  private static final String METHOD = "GetRegion";

  private final MapMetaStore meta = new MapMetaStore();
  private final TestClock clock = new TestClock();

  private MethodLimits limits() {
    return new MethodLimits(meta, clock, Set.of(METHOD, "GetStore"));
  }

  private static MethodGate gate(MethodLimits limits) {
    return Objects.requireNonNull(limits.gate(METHOD));
  }

  private static int enter(MethodGate gate, int calls) {
    int entered = 0;
    for (int i = 0; i < calls; i++) {
      entered += gate.tryEnter() ? 1 : 0;
    }
    return entered;
  }

  @Test
  void nothingIsLimitedByItself() {
    assertThat(limits().gate(METHOD)).isNull();
    assertThat(limits().isEnabled()).isTrue();
    assertThat(limits().all()).isEmpty();
  }

  @Test
  void soManyCallsASecondComeIn() {
    var limits = limits();
    limits.limit(METHOD, new MethodLimit(100, 0));
    var gate = gate(limits);
    assertThat(enter(gate, 1_000)).isEqualTo(100);
    clock.pass(Duration.ofMillis(500));
    assertThat(enter(gate, 1_000)).isEqualTo(50);
    clock.pass(Duration.ofHours(1));
    assertThat(enter(gate, 1_000)).isEqualTo(100);
    limits.limit(METHOD, new MethodLimit(0.5, 0));
    assertThat(enter(gate(limits), 5)).isEqualTo(1);
  }

  @Test
  void soManyCallsAreUnderWay() {
    var limits = limits();
    limits.limit(METHOD, new MethodLimit(0, 3));
    var gate = gate(limits);
    assertThat(enter(gate, 10)).isEqualTo(3);
    gate.leave();
    assertThat(enter(gate, 10)).isEqualTo(1);
  }

  @Test
  void theNextLeaderKnowsThem() {
    limits().limit(METHOD, new MethodLimit(100.5, 7));
    assertThat(limits().all()).containsOnlyKeys(METHOD);
    assertThat(limits().all().get(METHOD)).isEqualTo(new MethodLimit(100.5, 7));
    limits().enable(false);
    assertThat(limits().gate(METHOD)).isNull();
    limits().enable(true);
    limits().limit(METHOD, MethodLimit.NONE);
    assertThat(limits().all()).isEmpty();
  }

  @Test
  void whatMakesNoSenseIsRefused() {
    assertThatThrownBy(() -> limits().limit("GetRegions", new MethodLimit(1, 1)))
        .hasMessage("unknown method 'GetRegions'");
    assertThatThrownBy(() -> new MethodLimit(-1, 0)).hasMessageContaining("must not be negative");
    assertThatThrownBy(() -> new MethodLimit(Double.NaN, 0))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
