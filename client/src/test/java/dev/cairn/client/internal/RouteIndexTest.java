package dev.cairn.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.Test;

final class RouteIndexTest {
  private final RouteIndex locations = new RouteIndex();

  @Test
  void aMergedRegionReplacesItsSources() {
    locations.put(route(1, "b", "d"));
    locations.put(route(2, "d", "f"));
    var all = route(3, "", "");
    locations.put(all);

    assertThat(locations.find(key("c"))).isEqualTo(all);
    assertThat(locations.find(key("e"))).isEqualTo(all);
  }

  @Test
  void aSplitRemovesTheParentsRoute() {
    locations.put(route(1, "a", "m"));
    var right = route(2, "f", "m");
    locations.put(right);

    assertThat(locations.find(key("b"))).isNull();
    assertThat(locations.find(key("g"))).isEqualTo(right);
  }

  @Test
  void adjacentRoutesAreKept() {
    var left = route(1, "a", "c");
    var right = route(3, "e", "");
    locations.put(left);
    locations.put(right);
    locations.put(route(2, "c", "e"));

    assertThat(locations.find(key("b"))).isEqualTo(left);
    assertThat(locations.find(key("e"))).isEqualTo(right);
  }

  private static RegionRoute route(long region, String start, String end) {
    return RegionRoute.of(
        Region.newBuilder().setId(region).setStartKey(key(start)).setEndKey(key(end)).build(),
        Peer.newBuilder().setId(region + 100).setStoreId(1).build(),
        "127.0.0.1:20160");
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
