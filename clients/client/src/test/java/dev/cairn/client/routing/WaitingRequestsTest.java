package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// [LeaderSearch] and [Hedging], for requests that wait for store 1.
final class WaitingRequestsTest {
  private static final Context REQUEST =
      Context.newBuilder().setRegionId(1).setPeer(peer(1)).build();
  private static final Duration BRIEF = Duration.ofMillis(200);

  private final Router router = new Router(SystemEnv.create().clock(), SystemEnv.create().random());
  private final LeaderSearch search = router.leaderSearch();

  private static Peer peer(long store) {
    return Peer.newBuilder().setId(10 + store).setStoreId(store).build();
  }

  private static Error notLeader(long named) {
    return Error.newBuilder().setNotLeader(NotLeader.newBuilder().setLeader(peer(named))).build();
  }

  @BeforeEach
  void cacheTheRegion() {
    router.update(
        Region.newBuilder().setId(1).addPeers(peer(1)).addPeers(peer(2)).addPeers(peer(3)).build(),
        peer(1));
  }

  @Test
  void aRequestWaitsUntilAnotherPeerItselfSaysThatItLeads() {
    assertThat(search.peersToProbe(REQUEST)).containsExactly(peer(2), peer(3));
    assertThat(search.onProbeResponse(1, peer(2), notLeader(3))).isFalse();
    assertThat(search.shouldAbandon(REQUEST, false, Duration.ofMinutes(1))).isFalse();

    assertThat(search.onProbeResponse(1, peer(3), null)).isTrue();
    assertThat(search.shouldAbandon(REQUEST, false, BRIEF)).isTrue();
    assertThat(search.peersToProbe(REQUEST)).isEmpty();
  }

  @Test
  void aSentRequestOutlastsABriefPauseOfItsFormerLeader() {
    assertThat(search.onProbeResponse(1, peer(2), notLeader(4))).isTrue();
    assertThat(search.shouldAbandon(REQUEST, true, BRIEF)).isFalse();
    assertThat(search.shouldAbandon(REQUEST, true, LeaderSearch.SILENCE_MIN)).isTrue();
  }

  @Test
  void whenAllReadsAreSlowATenthOfThemIsHedged() {
    var hedging = router.hedging();
    var seconds =
        IntStream.range(0, 10_000)
            .mapToObj(_ -> {
              var _ = hedging.onRead(1);
              return hedging.secondReplica(REQUEST);
            })
            .filter(Objects::nonNull)
            .toList();
    assertThat(seconds).hasSizeBetween(1_000, 1_100).containsOnly(peer(2), peer(3));
  }
}
