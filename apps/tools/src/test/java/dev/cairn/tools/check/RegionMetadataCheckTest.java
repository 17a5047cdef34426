package dev.cairn.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.server.region.PeerProperties;
import dev.cairn.tools.check.ClusterView.PdRegion;
import java.util.List;
import java.util.Objects;
import kvproto.raft_serverpb.PeerState;
import org.junit.jupiter.api.Test;

final class RegionMetadataCheckTest {
  private final ClusterViewBuilder views = new ClusterViewBuilder();

  private void putOnAllStores(Region region) {
    for (long store = 1; store <= 3; store++) {
      views.put(store, region, PeerState.Normal, ClusterViewBuilder.peer(region.id(), 1).id());
    }
  }

  @Test
  void aHealthyClusterHasNoProblems() {
    assertThat(views.problems()).isEmpty();
  }

  @Test
  void aGapInPdIsReported() {
    views.regions.remove(0);
    views.peers.values().forEach(held -> held.remove(1L));
    assertThat(views.found()).containsExactly("pd-gap 2/0", "leaders-gap 2/0");
    assertThat(views.problems().getFirst().description())
        .isEqualTo(
            "PD has no Region for keys from the first to before \"m\" (after nothing, before"
                + " Region 2)");
  }

  @Test
  void aGapAtTheEndAndAnEmptyMapAreNoticed() {
    views.regions.remove(1);
    views.peers.values().forEach(held -> held.remove(2L));
    assertThat(views.found()).containsExactly("pd-gap 1/0", "leaders-gap 1/0");
    views.regions.clear();
    views.peers.values().forEach(held -> held.clear());
    assertThat(views.found()).containsExactly("pd-gap 0/0", "leaders-gap 0/0");
  }

  @Test
  void anOverlapIsReported() {
    views.regions.clear();
    views.addRegion(ClusterViewBuilder.region(1, "", "q"));
    views.addRegion(ClusterViewBuilder.SECOND);
    assertThat(views.found()).containsExactly("pd-overlap 2/0", "leaders-overlap 2/0");
    assertThat(views.problems().getFirst().description())
        .isEqualTo(
            "in PD Region 1 (epoch v5 c3) and Region 2 (epoch v5 c3) overlap in keys from \"m\" to"
                + " before \"q\"");
  }

  @Test
  void aRegionAfterAnUnboundedOneOverlaps() {
    views.addRegion(ClusterViewBuilder.region(3, "x", "z"));
    assertThat(views.found()).containsExactly("pd-overlap 3/0", "leaders-overlap 3/0");
  }

  @Test
  void leadersMayOverlapWherePdDoesNot() {
    var wider = ClusterViewBuilder.region(1, "", "q", new Epoch(3, 4));
    views.put(1, wider, PeerState.Normal, 11);
    assertThat(views.found()).containsExactly("peer-behind 1/1", "leaders-overlap 2/0");
  }

  @Test
  void aStoreMayBeNewerThanPd() {
    putOnAllStores(ClusterViewBuilder.region(2, "p", "", new Epoch(3, 6)));
    var child = ClusterViewBuilder.region(3, "m", "p", new Epoch(3, 6));
    putOnAllStores(child);
    assertThat(views.found())
        .containsExactly(
            "pd-behind 2/1",
            "pd-behind 2/2",
            "pd-behind 2/3",
            "pd-behind 3/1",
            "orphan 3/2",
            "orphan 3/3");
  }

  @Test
  void aLaggingFollowerIsReported() {
    views.put(3, ClusterViewBuilder.region(1, "", "z", new Epoch(3, 4)), PeerState.Normal, 11);
    assertThat(views.found()).containsExactly("peer-behind 1/3");
  }

  @Test
  void differentMetadataAtOneEpochIsReported() {
    views.put(2, ClusterViewBuilder.region(1, "", "n"), PeerState.Normal, 11);
    assertThat(views.found()).containsExactly("peer-different 1/2");
  }

  @Test
  void aMissingPeerIsReported() {
    Objects.requireNonNull(views.peers.get(2L)).remove(1L);
    assertThat(views.found()).containsExactly("peer-missing 1/2");
  }

  @Test
  void aPeerThatCannotServeIsReportedWithTheReason() {
    var empty = new PeerProperties(11, false, 6, 0, List.of());
    views.putPeer(
        3,
        1,
        ClusterViewBuilder.view(
            13, null, PeerState.Normal, new PeerProperties(13, false, 6, 11, List.of())));
    assertThat(views.found()).containsExactly("peer-without-data 1/3");
    views.put(3, ClusterViewBuilder.FIRST, PeerState.Applying, 11);
    assertThat(views.found()).containsExactly("peer-unsettled 1/3");
    views.putPeer(
        3,
        1,
        ClusterViewBuilder.view(
            13,
            ClusterViewBuilder.FIRST,
            PeerState.Normal,
            new PeerProperties(0, false, 0, 0, List.of())));
    assertThat(views.found()).containsExactly("peer-not-at-work 1/3");
    views.putPeer(
        3, 1, ClusterViewBuilder.view(99, ClusterViewBuilder.FIRST, PeerState.Normal, empty));
    assertThat(views.found()).containsExactly("peer-other 1/3");
  }

  @Test
  void aPeerThatPdDoesNotKnowIsAnOrphan() {
    views.put(3, ClusterViewBuilder.region(9, "c", "d"), PeerState.Normal, 0);
    assertThat(views.found()).containsExactly("orphan 9/3");
    assertThat(views.problems().getFirst().description())
        .isEqualTo(
            "store 3 at host:3 holds peer 93 of Region 9, with keys from \"c\" to before \"d\"; PD"
                + " has no such Region");
  }

  @Test
  void aPeerThatWasRemovedIsAnOrphanToo() {
    var without =
        new Region(
            1,
            ClusterViewBuilder.FIRST.range(),
            new Epoch(4, 5),
            List.of(ClusterViewBuilder.peer(1, 1), ClusterViewBuilder.peer(1, 2)));
    views.regions.set(0, new PdRegion(without, ClusterViewBuilder.peer(1, 1)));
    views.put(1, without, PeerState.Normal, 11);
    views.put(2, without, PeerState.Normal, 11);
    assertThat(views.found()).containsExactly("orphan 1/3");
  }

  @Test
  void aLeaderlessRegionIsReportedOnceWithItsUnreachableStores() {
    views.silences.put(1L, "does not answer");
    assertThat(views.found()).containsExactly("store-silent 0/1", "no-leader 1/0", "no-leader 2/0");
    assertThat(views.problems().get(1).description())
        .isEqualTo(
            "Region 1 (keys from the first to before \"m\") has no leader on the stores that"
                + " respond; unreachable: store 1 at host:1");
  }

  @Test
  void aStaleLeaderInPdIsReported() {
    for (long store = 1; store <= 3; store++) {
      views.put(store, ClusterViewBuilder.FIRST, PeerState.Normal, 12);
    }
    assertThat(views.found()).containsExactly("pd-old-leader 1/2");
  }

  @Test
  void twoLeadersAreReported() {
    views.put(2, ClusterViewBuilder.FIRST, PeerState.Normal, 12, 5);
    assertThat(views.found()).containsExactly("two-leaders 1/0");
    assertThat(views.problems().getFirst().description())
        .isEqualTo(
            "Region 1 is led by store 1 at host:1 in term 6, and by store 2 at host:2 in term 5");
  }

  @Test
  void anUnknownStoreIsReported() {
    views.peers.remove(3L);
    assertThat(views.found()).containsExactly("store-unknown 1/3", "store-unknown 2/3");
  }
}
