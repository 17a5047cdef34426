package dev.cairn.it.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import kvproto.metapb.Peer;
import kvproto.pdpb.Region;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Splits Regions at client-chosen keys and scatters them over five stores.
final class SplitAndScatterIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(5);

  private static final int PAIRS = 400;

  @Test
  void theOfficialClientSplitsAndScatters() {
    var cluster = CLUSTER.cluster();
    try (var client = cluster.client()) {
      for (int i = 0; i < PAIRS; i++) {
        client.raw().put(shaded(key(i)), shaded("v" + i));
      }
      var keys = new ArrayList<byte[]>();
      for (int i = 20; i < PAIRS; i += 40) {
        keys.add(key(i).getBytes(UTF_8));
      }
      client.session().splitRegionAndScatter(keys);
      var starts = keys.stream().map(key -> new String(key, UTF_8)).toList();
      RealCluster.awaiting("PD knows the new Regions")
          .untilAsserted(() ->
              assertThat(cluster.pdView().regions())
                  .map(SplitAndScatterIT::start)
                  .containsAll(starts));
      cluster.awaitSettled();
      assertEven(
          cluster.pdView().regions().stream()
              .filter(region -> start(region).startsWith("k"))
              .toList());
      for (int i = 0; i < PAIRS; i++) {
        assertThat(client.raw().get(shaded(key(i)))).contains(shaded("v" + i));
      }
      assertThat(client.raw().scan(shaded("k"), shaded("l"))).hasSize(PAIRS);
    }
  }

  @Test
  void pdSplitsAndScattersInOneCall() {
    var cluster = CLUSTER.cluster();
    var request =
        SplitAndScatterRegionsRequest.newBuilder()
            .setHeader(cluster.pdView().header())
            .setGroup("table")
            .setRetryLimit(10);
    Stream.of("x1", "x2", "x3", "x4", "x5", "x6", "x7", "x8", "x9")
        .map(ByteString::copyFromUtf8)
        .forEach(request::addSplitKeys);
    var first = cluster.pdView().longDeadlineStub().splitAndScatterRegions(request.build());
    assertThat(first.getSplitFinishedPercentage()).isEqualTo(100);
    assertThat(first.getScatterFinishedPercentage()).isEqualTo(100);
    assertThat(first.getRegionsIdList()).hasSize(9).doesNotHaveDuplicates();
    var again = cluster.pdView().longDeadlineStub().splitAndScatterRegions(request.build());
    assertThat(again.getRegionsIdList()).isEqualTo(first.getRegionsIdList());
    assertThat(again.getSplitFinishedPercentage()).isEqualTo(100);
    cluster.awaitSettled();
    assertThat(cluster.pdView().regions().stream().filter(region -> start(region).startsWith("x")))
        .hasSize(9);
  }

  /// Ten Regions with three replicas on five stores: about six peers and two leaders per store.
  private static void assertEven(List<Region> regions) {
    var peers =
        count(
            regions.stream().flatMap(region -> region.getRegion().getPeersList().stream()),
            Peer::getStoreId);
    var leaders = count(regions.stream(), region -> region.getLeader().getStoreId());
    assertThat(peers).hasSize(5).allSatisfy((_, many) -> assertThat(many).isBetween(4L, 10L));
    assertThat(leaders).hasSizeGreaterThanOrEqualTo(4);
  }

  private static <T> Map<Long, Long> count(Stream<T> all, ToLongFunction<T> store) {
    var counts = new TreeMap<Long, Long>();
    all.forEach(one -> counts.merge(store.applyAsLong(one), 1L, Long::sum));
    return counts;
  }

  private static String start(Region region) {
    return region.getRegion().getStartKey().toStringUtf8();
  }

  private static String key(int number) {
    return "k%03d".formatted(number);
  }

  private static org.tikv.shade.com.google.protobuf.ByteString shaded(String text) {
    return org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8(text);
  }
}
