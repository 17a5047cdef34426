package dev.cairn.rpc.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.channel.StatusText;
import dev.cairn.rpc.tls.TlsAlerts;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;
import org.jspecify.annotations.Nullable;

/// Discovers the PD leader: queries all known members in parallel and accepts the first response
/// that names one.
///
/// Membership changes, and all initial members may have left by the time the leader fails. So the
/// member list is periodically refreshed from the leader. Members are never forgotten.
///
/// Confined to the client's loop, except for [#currentMembers], [#lastFailure] and [#deniesAccess].
final class PdLeaderDiscovery {
  /// PD's members need at least this long to replace a silent leader.
  static final Duration FAILOVER_MIN = Duration.ofMillis(750);

  /// Callers that retry during a change of leader share a search, which spares the members' CPU.
  private static final long SEARCH_INTERVAL_NANOS = 25_000_000;

  /// The result of a search.
  sealed interface Result {
    /// PD's leader, as `host:port`.
    record Leader(String address) implements Result {}

    /// No member named a leader; `reason` lists each member's failure.
    record NoLeader(String reason) implements Result {}

    /// PD belongs to another cluster.
    record WrongCluster(CairnException error) implements Result {}
  }

  interface Listener {
    void onResult(Result result);
  }

  private final Loop loop;
  private final Clock clock;
  private final ChannelPool channels;
  private final PdClientConfig config;
  private final TreeSet<String> members = new TreeSet<>();
  private final List<Listener> waiters = new ArrayList<>();
  private long clusterId;
  private long membersRefreshedNanos;
  private long nextSearchNanos;
  private @Nullable String leader;
  private @Nullable Search search;
  private volatile @Nullable String lastFailure;
  private volatile boolean deniesAccess;
  private volatile List<String> currentMembers = List.of();

  PdLeaderDiscovery(Loop loop, Clock clock, ChannelPool channels, PdClientConfig config) {
    this.loop = loop;
    this.clock = clock;
    this.channels = channels;
    this.config = config;
    this.clusterId = config.clusterId();
    this.nextSearchNanos = clock.monotonicNanos();
    for (String endpoint : config.endpoints()) {
      members.add(HostPort.parseTarget(endpoint, "a PD endpoint").toString());
    }
  }

  List<String> currentMembers() {
    return currentMembers;
  }

  private void addMembers(GetMembersResponse response) {
    currentMembers =
        response.getMembersList().stream()
            .flatMap(member -> member.getClientUrlsList().stream().limit(1))
            .toList();
    membersRefreshedNanos = clock.monotonicNanos();
    for (Member member : response.getMembersList()) {
      for (String url : member.getClientUrlsList()) {
        members.add(HostPort.parse(url, "PD member " + member.getName()).toString());
      }
    }
  }

  private void refreshMembersIfDue(String knownLeader) {
    if (clock.monotonicNanos() - membersRefreshedNanos < config.learnEvery().toNanos()) {
      return;
    }
    membersRefreshedNanos = clock.monotonicNanos();
    UnaryAttempt.start(
        channels.channel(knownLeader),
        PDGrpc.getGetMembersMethod(),
        GetMembersRequest.getDefaultInstance(),
        config.attemptTimeout(),
        (status, trailers, response) ->
            loop.execute(() -> {
              // If it is no longer the leader, the next call will detect that.
              if (response != null && response.getHeader().getClusterId() == clusterId) {
                addMembers(response);
              }
            }));
  }

  /// The cluster id, 0 until it is configured or learned.
  long clusterId() {
    return clusterId;
  }

  /// Reports the leader to the listener: immediately if known, otherwise after a search.
  void find(Listener listener) {
    if (leader != null) {
      refreshMembersIfDue(leader);
      listener.onResult(new Result.Leader(leader));
      return;
    }
    waiters.add(listener);
    if (search == null) {
      search = new Search();
      long waitNanos = nextSearchNanos - clock.monotonicNanos();
      if (waitNanos > 0) {
        loop.schedule(Duration.ofNanos(waitNanos), search::start);
      } else {
        search.start();
      }
    }
  }

  /// Asks the other members whether a leader that does not respond has been replaced, and if so
  /// runs `onReplaced`. Unlike a search, this does not wait for that leader's own answer.
  void checkReplaced(String silent, Runnable onReplaced) {
    for (String member : members) {
      if (member.equals(silent)) {
        continue;
      }
      UnaryAttempt.start(
          channels.channel(member),
          PDGrpc.getGetMembersMethod(),
          GetMembersRequest.getDefaultInstance(),
          config.attemptTimeout(),
          (status, trailers, response) ->
              loop.execute(() -> {
                if (toResult(member, status, response) instanceof Result.Leader found
                    && !found.address().equals(silent)) {
                  invalidateLeader(silent);
                  onReplaced.run();
                }
              }));
    }
  }

  /// Forgets the leader after a failed call to it, so that the next [#find] searches again.
  void invalidateLeader(String address) {
    if (address.equals(leader)) {
      leader = null;
    }
  }

  void recordFailure(String reason) {
    lastFailure = reason;
  }

  /// Why the latest attempt failed since the leader was last found.
  Optional<String> lastFailure() {
    return Optional.ofNullable(lastFailure);
  }

  /// Whether the latest search found no leader, and a member refused the caller's identity.
  boolean deniesAccess() {
    return deniesAccess;
  }

  private static boolean isDenial(Status status) {
    return status.getCode() == Status.Code.PERMISSION_DENIED
        || status.getCode() == Status.Code.UNAUTHENTICATED
        || TlsAlerts.isRefusal(status.getCause());
  }

  private void finish(Result result) {
    search = null;
    nextSearchNanos = clock.monotonicNanos() + SEARCH_INTERVAL_NANOS;
    if (result instanceof Result.Leader found) {
      leader = found.address();
      lastFailure = null;
    }
    var listeners = List.copyOf(waiters);
    waiters.clear();
    for (Listener listener : listeners) {
      listener.onResult(result);
    }
  }

  private final class Search {
    private final List<String> failures = new ArrayList<>();
    private int outstanding;
    private boolean finished;
    private boolean denied;

    void start() {
      var targets = List.copyOf(members);
      outstanding = targets.size();
      for (String member : targets) {
        channels.retryNow(member);
        UnaryAttempt.start(
            channels.channel(member),
            PDGrpc.getGetMembersMethod(),
            GetMembersRequest.getDefaultInstance(),
            config.attemptTimeout(),
            (status, trailers, response) ->
                loop.execute(() -> onResponse(member, status, response)));
      }
    }

    private void onResponse(String member, Status status, @Nullable GetMembersResponse response) {
      outstanding--;
      if (finished) {
        return;
      }
      Result result = toResult(member, status, response);
      if (result instanceof Result.NoLeader noLeader) {
        failures.add(noLeader.reason());
        denied |= isDenial(status);
        if (outstanding > 0) {
          return;
        }
        result = new Result.NoLeader(String.join("; ", failures));
      }
      finished = true;
      deniesAccess = denied && result instanceof Result.NoLeader;
      finish(result);
    }
  }

  private Result toResult(String member, Status status, @Nullable GetMembersResponse response) {
    if (response == null) {
      var advice = TlsAlerts.isRefusal(status.getCause()) ? "; " + TlsAlerts.ADVICE : "";
      return new Result.NoLeader(member + ": " + StatusText.of(status) + advice);
    }
    if (response.getHeader().hasError()) {
      return new Result.NoLeader(member + ": " + response.getHeader().getError().getMessage());
    }
    long cluster = response.getHeader().getClusterId();
    if (clusterId != 0 && cluster != clusterId) {
      return new Result.WrongCluster(
          new CairnException(
              ErrorCode.CLUSTER_MISMATCH,
              "PD at " + member + " belongs to cluster " + cluster + ", expected " + clusterId));
    }
    Member reportedLeader = response.getLeader();
    if (cluster == 0
        || reportedLeader.getMemberId() == 0
        || reportedLeader.getClientUrlsCount() == 0) {
      return new Result.NoLeader(member + ": no known leader");
    }
    clusterId = cluster;
    addMembers(response);
    return new Result.Leader(
        HostPort.parse(reportedLeader.getClientUrls(0), "PD member " + reportedLeader.getName())
            .toString());
  }
}
