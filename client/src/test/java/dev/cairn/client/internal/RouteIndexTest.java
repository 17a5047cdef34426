package dev.cairn.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.Test;

final class RouteIndexTest {
  private final RouteIndex locations = new RouteIndex();

  @Test
  void aRegionThatTookOthersOverIsFoundWhereTheyWere() {
    locations.keep(location(1, "b", "d"));
    locations.keep(location(2, "d", "f"));
    var all = location(3, "", "");
    locations.keep(all);

    assertThat(locations.find(key("c"))).isEqualTo(all);
    assertThat(locations.find(key("e"))).isEqualTo(all);
  }

  @Test
  void ofARegionThatWasDividedNothingOldIsLeft() {
    locations.keep(location(1, "a", "m"));
    var right = location(2, "f", "m");
    locations.keep(right);

    assertThat(locations.find(key("b"))).isNull();
    assertThat(locations.find(key("g"))).isEqualTo(right);
  }

  @Test
  void neighboursStay() {
    var left = location(1, "a", "c");
    var right = location(3, "e", "");
    locations.keep(left);
    locations.keep(right);
    locations.keep(location(2, "c", "e"));

    assertThat(locations.find(key("b"))).isEqualTo(left);
    assertThat(locations.find(key("e"))).isEqualTo(right);
  }

  private static RegionRoute location(long region, String start, String end) {
    return RegionRoute.of(
        Region.newBuilder().setId(region).setStartKey(key(start)).setEndKey(key(end)).build(),
        Peer.newBuilder().setId(region + 100).setStoreId(1).build(),
        "127.0.0.1:20160");
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
