package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.net.pdapi.ClusterResponse.Status;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.net.pdapi.RegionResponse.Epoch;
import dev.cairn.net.pdapi.RegionResponse.Leader;
import dev.cairn.net.pdapi.RegionResponse.Listing;
import dev.cairn.net.pdapi.RegionResponse.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ClusterReaderTest {
  private static final String REGIONS =
      FakePd.json(new Listing(2, List.of(region(7, 1, 2, 3), region(8, 2, 3, 4, -1))));

  @AutoClose private final FakePd pd = new FakePd();
  private final ClusterReader reader = new ClusterReader(pd.client, pd.http);

  ClusterReaderTest() throws IOException {}

  /// A negative store id stands for a learner.
  private static RegionResponse region(long id, long... stores) {
    var peers =
        LongStream.of(stores).mapToObj(on -> new Peer(1, Math.abs(on), 0, "", on < 0)).toList();
    return new RegionResponse(
        id,
        "",
        "",
        new Epoch(1, 1),
        peers,
        Leader.NONE,
        List.of(),
        List.of(),
        List.of(),
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0);
  }

  @Test
  void aFailedListMeansNoStoresOnlyBeforeTheBootstrap() {
    pd.responses.put("/stores", FakePd.ERROR);
    pd.responses.put("/cluster/status", FakePd.json(new Status("0001-01-01T00:00:00Z", false, "")));
    assertThat(reader.read()).isEqualTo(new ClusterState("", List.of(), 0, 0, List.of()));

    pd.responses.put("/cluster/status", FakePd.json(new Status("2020-01-01T00:00:00Z", false, "")));
    assertThat(reader.read().outage()).startsWith("PD rejected the request");
  }

  @Test
  void aVoterOnAReplacedStoreIsMissing() {
    pd.setStore("Tombstone", "");
    pd.responses.put("/regions/store/1", REGIONS);

    assertThat(reader.read().underReplicated()).isEqualTo(1);
  }

  @Test
  void aRegionNeedsTheStoresThatHaveAMajorityOfItsVoters() {
    List.of(1, 2, 3).forEach(store -> pd.responses.put("/regions/store/" + store, REGIONS));

    assertThat(reader.regionsNeeding(Set.of("2"))).isZero();
    assertThat(reader.regionsNeeding(Set.of("1", "2"))).isEqualTo(1);
    assertThat(reader.regionsNeeding(Set.of("2", "3"))).isEqualTo(2);
  }
}
