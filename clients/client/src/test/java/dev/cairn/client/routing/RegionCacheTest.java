package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.Test;

final class RegionCacheTest {
  private final RegionCache locations = new RegionCache();

  @Test
  void aMergedRegionReplacesItsSources() {
    locations.put(route(1, "b", "d"));
    locations.put(route(2, "d", "f"));
    var all = route(3, "", "");
    locations.put(all);

    assertThat(locations.find(Key.of("c"))).isEqualTo(all);
    assertThat(locations.find(Key.of("e"))).isEqualTo(all);
  }

  @Test
  void aSplitRemovesTheParentsRoute() {
    locations.put(route(1, "a", "m"));
    var right = route(2, "f", "m");
    locations.put(right);

    assertThat(locations.find(Key.of("b"))).isNull();
    assertThat(locations.find(Key.of("g"))).isEqualTo(right);
  }

  @Test
  void adjacentRoutesAreKept() {
    var left = route(1, "a", "c");
    var right = route(3, "e", "");
    locations.put(left);
    locations.put(right);
    locations.put(route(2, "c", "e"));

    assertThat(locations.find(Key.of("b"))).isEqualTo(left);
    assertThat(locations.find(Key.of("e"))).isEqualTo(right);
  }

  private static RegionLocation route(long region, String start, String end) {
    return RegionLocation.of(
        Region.newBuilder().setId(region).setStartKey(key(start)).setEndKey(key(end)).build(),
        Peer.newBuilder().setId(region + 100).setStoreId(1).build());
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
