package dev.cairn.engine.replicated;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class GcSafePointsTest {
  private final GcSafePoints points = new GcSafePoints(50, Map.of(1, 10L, 2, 20L, 4, 90L));

  private static byte[] key(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Test
  void onlyTransactionalKeysOfAListedKeyspaceHaveItsSafePoint() {
    assertThat(points.forKey(key("x\0\0\1"))).isEqualTo(10);
    assertThat(points.forKey(key("x\0\0\4k"))).isEqualTo(90);
    assertThat(points.forKey(key("x\0\0\3k"))).isEqualTo(50);
    assertThat(points.forKey(key("r\0\0\1k"))).isEqualTo(50);
    assertThat(points.forKey(key("x"))).isEqualTo(50);
  }

  @Test
  void aRangeHasTheHighestSafePointOfItsKeys() {
    assertThat(points.maxIn(key("x\0\0\1"), key("x\0\0\2"))).isEqualTo(10);
    assertThat(points.maxIn(key("x\0\0\1"), key("x\0\0\3"))).isEqualTo(20);
    assertThat(points.maxIn(key("x\0\0\1"), key("x\0\0\4"))).isEqualTo(50);
    assertThat(points.maxIn(key("a"), key("x\0\0\2"))).isEqualTo(50);
    assertThat(points.maxIn(key("x\0\0\1"), key(""))).isEqualTo(90);
    assertThat(points.maxIn(key("x\0\0\5"), key(""))).isEqualTo(50);
    assertThat(points.max()).isEqualTo(90);
  }

  @Test
  void mergingLowersTheSafePointOfNoKey() {
    var other = new GcSafePoints(60, Map.of(1, 15L, 2, 5L, 3, 0L));
    assertThat(points.merge(other))
        .isEqualTo(other.merge(points))
        .isEqualTo(new GcSafePoints(60, Map.of(1, 15L, 2, 20L, 3, 50L, 4, 90L)));
    assertThat(GcSafePoints.NONE.merge(points)).isEqualTo(points);
  }

  @Test
  void decodingRestoresTheValueAndRefusesATruncatedOne() {
    assertThat(GcSafePoints.decode(points.encode())).isEqualTo(points);
    assertThatIllegalArgumentException().isThrownBy(() -> GcSafePoints.decode(new byte[19]));
  }
}
