package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.Attempt.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.errorpb.DataIsNotReady;
import kvproto.errorpb.EpochNotMatch;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.errorpb.RegionNotFound;
import kvproto.errorpb.ServerIsBusy;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.Test;

final class RouterTest {
  private static final Key KEY = Key.of(new byte[] {'a'});
  private static final Region REGION =
      Region.newBuilder().setId(1).addPeers(peer(1)).addPeers(peer(2)).addPeers(peer(3)).build();

  private static final Duration ELECTION_POLL = Duration.ofMillis(20);

  private final Set<Long> open = new HashSet<>();
  private final StoreAvailability health =
      new StoreAvailability() {
        @Override
        public boolean isAvailable(long store) {
          return !open.contains(store);
        }
      };
  private final Env env = SystemEnv.create();
  private final ManualClock clock = new ManualClock();
  private final Router router =
      new Router(
          clock,
          env.random(),
          RequestPolicy.DEFAULT,
          health,
          ClientMetrics.NONE,
          CallLimiter.unlimited(clock));
  private final CallDeadline call = router.deadlineIn(Duration.ofHours(1));
  private final RegionLocation location = router.update(REGION, peer(1));

  private static Peer peer(long store) {
    return Peer.newBuilder().setId(10 + store).setStoreId(store).build();
  }

  private RegionLocation cached() {
    return Objects.requireNonNull(router.cached(KEY));
  }

  private Outcome fail(Error.Builder error) {
    return router.onResponse(router.leader(location), error.build(), call);
  }

  private static Set<Long> stores(Supplier<Target> choice) {
    return Stream.generate(choice).limit(200).map(Target::store).collect(Collectors.toSet());
  }

  @Test
  void retriesAtBusyStoresAreSlowBeyondTheBudgetWhichServedRequestsRefill() {
    var wait = Duration.ofMillis(4);
    var busy = Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance());
    for (int i = 0; i < RetryBudget.RETRIES_PER_SECOND; i++) {
      fail(busy);
      assertThat(call.retryDelay(wait)).isEqualTo(wait);
    }
    fail(busy);
    assertThat(call.retryDelay(wait)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    for (int i = 0; i < RetryBudget.SERVED_PER_RETRY; i++) {
      router.onResponse(router.leader(location), null, call);
    }
    fail(busy);
    assertThat(call.retryDelay(wait)).isEqualTo(wait);
  }

  @Test
  void followsTheLeaderHint() {
    assertThat(fail(Error.newBuilder().setNotLeader(NotLeader.newBuilder().setLeader(peer(3)))))
        .isEqualTo(Outcome.NOT_EXECUTED);
    assertThat(cached().leader()).isEqualTo(peer(3));
  }

  @Test
  void leaderHintsSkipAtMostTwoWaitsInARow() {
    var wait = Duration.ofMillis(400);
    var hint = Error.newBuilder().setNotLeader(NotLeader.newBuilder().setLeader(peer(3)));
    fail(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
    assertThat(call.retryDelay(wait)).isEqualTo(ELECTION_POLL);
    fail(hint);
    assertThat(call.retryDelay(wait)).isZero();
    fail(hint);
    assertThat(call.retryDelay(wait)).isZero();
    fail(hint);
    assertThat(call.retryDelay(wait)).isEqualTo(wait);
    assertThat(call.retryDelay(wait)).isEqualTo(wait);
    fail(hint);
    assertThat(call.retryDelay(wait)).isZero();
  }

  @Test
  void afterAnUnreachableLeaderAsksAnotherPeerAndWaitsIfThatNamesTheSameLeader() {
    var wait = Duration.ofMillis(400);
    router.onNotSent(router.leader(location), call);
    assertThat(call.retryDelay(wait)).isZero();
    assertThat(stores(() -> router.replica(cached(), ReadMode.LEADER, call))).containsOnly(2L, 3L);

    var hint = Error.newBuilder().setNotLeader(NotLeader.newBuilder().setLeader(peer(1)));
    router.onResponse(router.replica(cached(), ReadMode.LEADER, call), hint.build(), call);
    assertThat(call.retryDelay(wait)).isEqualTo(ELECTION_POLL);
    assertThat(router.replica(cached(), ReadMode.LEADER, call).store()).isEqualTo(1);
  }

  @Test
  void aStaleReadTriesASecondFollowerBeforeItWaitsForAnUnavailableLeader() {
    var behind = Error.newBuilder().setDataIsNotReady(DataIsNotReady.getDefaultInstance()).build();
    Supplier<Target> next = () -> router.replica(cached(), ReadMode.STALE, call);
    open.add(1L);

    router.onResponse(new Target(location, peer(2), ReadMode.STALE), behind, call);
    assertThat(stores(next)).containsOnly(3L);
    assertThat(next.get().mode()).isEqualTo(ReadMode.STALE);

    router.onResponse(next.get(), behind, call);
    assertThat(next.get().mode()).isEqualTo(ReadMode.LEADER);
  }

  @Test
  void frequentAttemptsDuringAnElectionAreBoundedInNumberAndTime() {
    var wait = Duration.ofMillis(400);
    Supplier<Duration> delay =
        () -> {
          fail(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
          return call.retryDelay(wait);
        };
    assertThat(Stream.generate(delay).limit(1_000).filter(ELECTION_POLL::equals).count())
        .isBetween(200L, 201L);
    clock.advance(Duration.ofSeconds(1));
    assertThat(delay.get()).isEqualTo(ELECTION_POLL);
    clock.advance(Duration.ofSeconds(2));
    assertThat(delay.get()).isEqualTo(wait);
  }

  @Test
  void takesTheRegionsOfAnEpochError() {
    var middle = ByteString.copyFromUtf8("m");
    var regions =
        EpochNotMatch.newBuilder()
            .addCurrentRegions(REGION.toBuilder().setStartKey(middle))
            .addCurrentRegions(REGION.toBuilder().setId(2).setEndKey(middle));
    fail(Error.newBuilder().setEpochNotMatch(regions));
    assertThat(cached().region().getId()).isEqualTo(2);
    assertThat(cached().hasLeader()).isFalse();
  }

  @Test
  void keepsTheRegionOnlyAfterATemporaryError() {
    fail(Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance()));
    fail(Error.newBuilder().setMessage("Raft ProposalDropped: leader transfer in progress"));
    assertThat(cached()).isEqualTo(location);
    fail(Error.newBuilder().setRegionNotFound(RegionNotFound.getDefaultInstance()));
    assertThat(router.cached(KEY)).isNull();
  }

  @Test
  void silenceForgetsTheLeaderAndThenTheRegion() {
    assertThat(router.onNoResponse(router.leader(location), call)).isEqualTo(Outcome.UNDETERMINED);
    assertThat(cached().hasLeader()).isFalse();
    assertThat(router.onNotSent(router.leader(cached()), call)).isEqualTo(Outcome.NOT_EXECUTED);
    assertThat(router.cached(KEY)).isNull();
  }

  @Test
  void anExpiredSpeculativeRequestKeepsTheLeader() {
    var speculation = router.speculationOf(call);
    clock.advance(speculation.remaining());
    assertThat(router.onNoResponse(router.leader(location), speculation))
        .isEqualTo(Outcome.UNDETERMINED);
    assertThat(cached()).isEqualTo(location);
  }

  @Test
  void peerThatServesBecomesTheLeaderAndALateFailureDoesNotUndoThat() {
    var old = router.leader(location);
    router.onNoResponse(old, call);
    router.onResponse(new Target(cached(), peer(2), ReadMode.LEADER), null, call);
    router.onNoResponse(old, call);
    assertThat(cached().leader()).isEqualTo(peer(2));
  }

  @Test
  void choicesAvoidOpenBreakers() {
    open.add(2L);
    var leaderless = router.update(REGION, Peer.getDefaultInstance());
    assertThat(stores(() -> router.leader(leaderless))).containsOnly(1L, 3L);
    assertThat(stores(() -> router.replica(location, ReadMode.FOLLOWER, call))).containsOnly(3L);
    assertThat(stores(() -> router.replica(location, ReadMode.STALE, call))).containsOnly(1L, 3L);
  }

  @Test
  void failedReplicaReadGoesToTheLeader() {
    var error = Error.newBuilder().setDataIsNotReady(DataIsNotReady.getDefaultInstance()).build();
    router.onResponse(router.replica(location, ReadMode.STALE, call), error, call);
    assertThat(router.replica(cached(), ReadMode.STALE, call))
        .isEqualTo(new Target(location, peer(1), ReadMode.LEADER));
  }

  @Test
  void regionWithoutAnAvailablePeerIsLoadedAgainAndThenRefused() {
    open.addAll(List.of(1L, 2L, 3L));
    assertThat(router.cached(KEY)).isNull();
    assertThatThrownBy(() -> router.requireAvailable(location))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("circuit breakers");
  }
}
