package dev.cairn.client.routing;

import com.google.common.collect.Comparators;
import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.BriefLock;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.base.rate.TokenBucket;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.policy.BackoffPolicy;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.Attempt.Outcome;
import dev.cairn.rpc.channel.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import kvproto.errorpb.Error;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.jspecify.annotations.Nullable;

/// Chooses the peer for each request, and updates the Region cache from the result. Thread-safe.
///
/// | result of a request | cache | next request goes to |
/// |---|---|---|
/// | NotLeader | takes the leader that it names | that leader at once, or a random peer |
/// | EpochNotMatch | takes the Regions that it lists | a random peer of the new Region |
/// | a temporary error: ServerIsBusy, a dropped proposal | unchanged | the same peer |
/// | any other Region error | drops the Region | the leader according to PD |
/// | no response from the leader | forgets the leader | another peer, at once |
/// | no response from a random peer | drops the Region | the leader according to PD |
/// | a failed replica read | unchanged | the leader, unless that did not respond |
///
/// Random choices avoid stores that are unresponsive or whose circuit breaker is open.
/// [LeaderSearch] and [Hedging] decide about requests that are still waiting.
public final class Router {
  private static final Peer UNKNOWN_LEADER = Peer.getDefaultInstance();

  /// The longest wait between attempts while a Region elects its leader.
  private static final Duration ELECTION_POLL = Duration.ofMillis(20);

  /// Further attempts back off as usual, so that many waiting calls do not slow the election.
  private static final int ELECTION_POLLS_PER_SECOND = 2_000;

  private static final Duration SPECULATION_MAX = Duration.ofSeconds(1);
  private static final int SPECULATION_DIVISOR = 4;

  private final BriefLock lock = new BriefLock();
  private final TokenBucket electionPolls =
      new TokenBucket(ELECTION_POLLS_PER_SECOND, ELECTION_POLLS_PER_SECOND / 10.0);
  private final RetryBudget retries = new RetryBudget();
  private final RegionCache cache = new RegionCache();
  private final Clock clock;
  private final RandomSource random;
  private final RequestPolicy policy;
  private final StoreAvailability stores;
  private final ClientMetrics metrics;
  private final CallLimiter limiter;
  private final PeerChooser chooser;
  private final Hedging hedging;
  private final LeaderSearch leaderSearch;

  /// Creates a router with the default policy and without circuit breakers, limits or metrics.
  public Router(Clock clock, RandomSource random) {
    this(
        clock,
        random,
        RequestPolicy.DEFAULT,
        StoreAvailability.UNKNOWN,
        ClientMetrics.NONE,
        CallLimiter.unlimited(clock));
  }

  /// The same, with concurrency limits. `timers` runs a task after a delay.
  public Router(
      Clock clock,
      RandomSource random,
      AdmissionPolicy limits,
      BiConsumer<Duration, Runnable> timers) {
    this(
        clock,
        random,
        RequestPolicy.DEFAULT,
        StoreAvailability.UNKNOWN,
        ClientMetrics.NONE,
        new CallLimiter(limits, clock, timers, ClientMetrics.NONE));
  }

  /// Creates a router with an empty cache.
  public Router(
      Clock clock,
      RandomSource random,
      RequestPolicy policy,
      StoreAvailability stores,
      ClientMetrics metrics,
      CallLimiter limiter) {
    this.limiter = limiter;
    this.clock = clock;
    this.random = random;
    this.policy = policy;
    this.stores = stores;
    this.metrics = metrics;
    this.chooser = new PeerChooser(stores, random);
    this.hedging = new Hedging(cache, chooser, stores);
    this.leaderSearch = new LeaderSearch(cache, chooser);
  }

  /// The concurrency limits.
  public CallLimiter limiter() {
    return limiter;
  }

  /// The rules for slow replica reads.
  public Hedging hedging() {
    return hedging;
  }

  /// The rules for requests to a silent store.
  public LeaderSearch leaderSearch() {
    return leaderSearch;
  }

  /// The clock of the client.
  public Clock clock() {
    return clock;
  }

  /// The metrics of the client.
  public ClientMetrics metrics() {
    return metrics;
  }

  /// How long one request waits for its response.
  public Duration attemptTimeout() {
    return policy.attemptTimeout();
  }

  /// Starts a call.
  public CallDeadline deadlineIn(Duration timeout) {
    return new CallDeadline(timeout, clock);
  }

  /// Starts a request that `call` may not need, and so must not wait long for.
  public CallDeadline speculationOf(CallDeadline call) {
    var deadline =
        deadlineIn(
            Comparators.min(SPECULATION_MAX, call.remaining().dividedBy(SPECULATION_DIVISOR)));
    deadline.markAdmitted();
    deadline.markSpeculative();
    return deadline;
  }

  /// The waits between the attempts of one request.
  public Backoff backoff() {
    return backoff(policy.backoff());
  }

  /// The waits of another policy.
  public Backoff backoff(BackoffPolicy delays) {
    return new Backoff(delays.initialDelay(), delays.maxDelay(), random);
  }

  /// The cached Region of a stored key. Null if PD must be asked, which includes a Region without
  /// an available peer: it may have moved.
  public @Nullable RegionLocation cached(Key stored) {
    var location = cache.find(stored);
    return location != null && hasAvailablePeer(location) ? location : null;
  }

  /// Whether a cached Region ends at this stored key.
  public boolean isEndOfCachedRegion(Key stored) {
    return cache.hasEnd(stored);
  }

  /// Caches a Region that PD returned. A leader with store id 0 is unknown.
  public RegionLocation update(Region region, Peer leader) {
    var location = RegionLocation.of(region, leader);
    cache.put(location);
    return location;
  }

  /// Drops a Region from the cache.
  public void invalidate(RegionLocation location) {
    cache.remove(location);
  }

  /// Sets the leader of a cached Region.
  public void updateLeader(RegionLocation location, Peer leader) {
    cache.updateLeader(location, leader);
  }

  /// Throws [UnavailableException] if the circuit breakers of all peers are open.
  public RegionLocation requireAvailable(RegionLocation location) {
    if (hasAvailablePeer(location)) {
      return location;
    }
    var peers =
        location.region().getPeersList().stream()
            .map(peer -> stores.describe(peer.getStoreId()))
            .toList();
    throw new UnavailableException(
        "the circuit breakers of all replicas of Region "
            + location.region().getId()
            + " are open: "
            + String.join("; ", peers),
        null);
  }

  private boolean hasAvailablePeer(RegionLocation location) {
    return (location.hasLeader() && isAvailable(location.leader()))
        || location.region().getPeersList().stream().anyMatch(this::isAvailable);
  }

  private boolean isAvailable(Peer peer) {
    return stores.isAvailable(peer.getStoreId());
  }

  /// The leader, or a random peer if the leader is unknown.
  public Target leader(RegionLocation location) {
    return leader(location, 0);
  }

  private Target leader(RegionLocation location, long avoidedStore) {
    var peer = location.hasLeader() ? location.leader() : chooser.any(location, avoidedStore);
    return new Target(location, peer, ReadMode.LEADER);
  }

  /// The peer for the next attempt of a call.
  public Target replica(RegionLocation location, ReadMode mode, CallDeadline call) {
    if (mode == ReadMode.LEADER || call.prefersLeader()) {
      return leader(location, call.unreachableStore());
    }
    var peer = chooser.nearest(location, call.unreachableStore(), mode == ReadMode.FOLLOWER);
    return new Target(location, peer, mode);
  }

  /// Handles a response; `error` is its Region error, or null.
  public Outcome onResponse(Target target, @Nullable Error error, CallDeadline call) {
    var location = target.location();
    boolean isReplicaRead = target.mode() != ReadMode.LEADER;
    if (error == null) {
      if (!isReplicaRead && !location.hasLeader()) {
        cache.updateLeader(location, target.peer());
      }
      retries.onServed();
      return Outcome.SERVED;
    }
    recordFailure(
        target,
        reasonOf(error),
        "store " + target.store() + " returned: " + error.getMessage(),
        call);
    if (error.hasStoreNotMatch()) {
      stores.onWrongAddress(target.store());
    }
    if (error.hasEpochNotMatch()) {
      cache.remove(location);
      error
          .getEpochNotMatch()
          .getCurrentRegionsList()
          .forEach(region -> update(region, UNKNOWN_LEADER));
    } else if (error.hasNotLeader()) {
      if (!isReplicaRead) {
        var leader = error.getNotLeader().getLeader();
        cache.updateLeader(location, leader);
        long store = leader.getStoreId();
        if (store != 0 && store != target.store() && store != call.unreachableStore()) {
          call.recordRedirect();
        } else if (!error.getNotLeader().getCairnNoQuorum()) {
          pollForElection(call);
        }
      }
    } else if (error.hasDataIsNotReady()) {
      avoidUnresponsiveLeader(target, call);
    } else if (isDroppedProposal(error)) {
      pollForElection(call);
    } else if (error.hasServerIsBusy()) {
      spendRetryBudget(call);
    } else if (!isTemporary(error)) {
      cache.remove(location);
    }
    if (error.hasRaftEntryTooLarge()) {
      return Outcome.TOO_LARGE;
    }
    return error.hasUndeterminedResult() ? Outcome.UNDETERMINED : Outcome.NOT_EXECUTED;
  }

  /// Beyond the budget, a retry waits as long as the back-off policy allows.
  private void spendRetryBudget(CallDeadline call) {
    if (!retries.tryTake(clock.monotonicNanos())) {
      var longest = policy.backoff().maxDelay();
      call.extendNextDelay(new Backoff(longest, longest, random).next());
    }
  }

  /// Before a stale read waits for a new leader, one more replica is asked.
  private void avoidUnresponsiveLeader(Target lagging, CallDeadline call) {
    long leader = lagging.location().leader().getStoreId();
    boolean isFirst = call.unreachableStore() == 0 || call.unreachableStore() == leader;
    if (isFirst && (stores.isUnresponsive(leader) || !stores.isAvailable(leader))) {
      call.setPrefersLeader(false);
      call.setUnreachableStore(lagging.store());
      call.recordRedirect();
    }
  }

  private void pollForElection(CallDeadline call) {
    lock.run(() -> {
      long now = clock.monotonicNanos();
      if (call.mayAwaitElection() && !electionPolls.isInDebt(now)) {
        electionPolls.take(1, now);
        call.limitNextDelay(
            Collections.max(List.of(ELECTION_POLL, policy.backoff().initialDelay())));
      }
    });
  }

  /// Handles a request that never left the client.
  public Outcome onNotSent(Target target, CallDeadline call) {
    onSendFailure(target, "not_sent", " is unreachable", call);
    return Outcome.NOT_EXECUTED;
  }

  /// Handles a request that was sent but got no response.
  public Outcome onNoResponse(Target target, CallDeadline call) {
    if (!call.isSpeculative()) {
      onSendFailure(target, "no_response", " did not respond", call);
    }
    return Outcome.UNDETERMINED;
  }

  private void onSendFailure(Target target, String reason, String text, CallDeadline call) {
    recordFailure(target, reason, stores.describe(target.store()) + text, call);
    if (target.mode() != ReadMode.LEADER) {
      long leader = target.location().leader().getStoreId();
      call.setUnreachableStore(target.store());
      call.setPrefersLeader(leader != target.store() && !stores.isUnresponsive(leader));
      return;
    }
    if (target.location().hasLeader()) {
      cache.updateLeader(target.location(), UNKNOWN_LEADER);
      call.setUnreachableStore(target.store());
      if (target.location().region().getPeersCount() > 1) {
        call.recordRedirect();
      }
    } else {
      cache.remove(target.location());
    }
  }

  private void recordFailure(Target target, String reason, String message, CallDeadline call) {
    metrics.onRequestFailure(reason);
    call.recordError(message);
    call.setPrefersLeader(target.mode() != ReadMode.LEADER);
  }

  private static String reasonOf(Error error) {
    if (error.hasNotLeader()) {
      return "not_leader";
    } else if (error.hasEpochNotMatch()) {
      return "epoch_not_match";
    } else if (error.hasDataIsNotReady()) {
      return "data_is_not_ready";
    }
    return error.hasServerIsBusy() ? "server_is_busy" : "other_region_error";
  }

  /// A leader drops proposals during its transfer, and names its successor soon after.
  private static boolean isDroppedProposal(Error error) {
    return error.getMessage().startsWith(TikvErrorTexts.PROPOSAL_DROPPED)
        && !error.hasProposalInMergingMode();
  }

  /// Whether the cached location is still valid.
  private static boolean isTemporary(Error error) {
    return error.hasStaleCommand()
        || error.hasUndeterminedResult()
        || error.hasReadIndexNotReady()
        || error.hasMaxTimestampNotSynced()
        || error.hasDiskFull()
        || error.hasRaftEntryTooLarge();
  }
}
