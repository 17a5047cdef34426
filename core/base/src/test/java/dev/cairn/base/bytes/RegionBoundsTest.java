package dev.cairn.base.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class RegionBoundsTest {
  private static final int[] BYTES = {0, 0, 0, 1, 0xF7, 0xFE, 0xFF, 0xFF};

  private final SplittableRandom random = new SplittableRandom(1);

  private Key anyKey() {
    var bytes = new byte[random.nextInt(20)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) BYTES[random.nextInt(BYTES.length)];
    }
    return Key.of(bytes);
  }

  private static Key encoded(Key key) {
    return Key.of(MemComparable.encode(key.bytes()));
  }

  @Test
  void guardsAreDecodableAndEncloseTheBoundButNoTransactionalKey() {
    var stored = new TreeSet<Key>();
    for (int i = 0; i < 50_000; i++) {
      stored.add(encoded(anyKey()));
    }
    for (int i = 0; i < 5_000; i++) {
      var bound = anyKey();
      var guards = RegionBounds.guards(bound);
      assertThat(guards.isEmpty()).isEqualTo(RegionBounds.isDecodable(bound));
      if (!guards.isEmpty()) {
        var lower = guards.size() == 2 ? guards.getFirst() : Key.EMPTY;
        assertThat(guards).allMatch(guard -> MemComparable.isEncoded(guard.bytes()));
        assertThat(bound).isStrictlyBetween(lower, guards.getLast());
        assertThat(stored.subSet(lower, false, guards.getLast(), false)).as("%s", bound).isEmpty();
      }
    }
  }

  @Test
  void aRegionBetweenGuardsGetsNoMoreOfThem() {
    var first = RegionBounds.withGuards(List.of(Key.of("customers/5")), KeyRange.ALL);
    assertThat(first).hasSize(3);
    var keys = List.of(Key.of("customers/2"));
    assertThat(RegionBounds.withGuards(keys, new KeyRange(first.getFirst(), first.getLast())))
        .isEqualTo(keys);
  }

  @Test
  void aKeyMovesOnlyWithinItsLimits() {
    var key = Key.of("customers/5");
    var low = Key.of("customers/4");
    var high = Key.of("customers/6");
    assertThat(RegionBounds.near(key, low, high)).isEqualTo(key);
    assertThat(RegionBounds.near(key, low, Key.of("d"))).isEqualTo(encoded(Key.of("customer")));
    assertThat(RegionBounds.near(key, Key.of("b"), high)).isEqualTo(encoded(Key.of("b")));
  }
}
