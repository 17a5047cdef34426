package dev.cairn.net.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.HostPort;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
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
/// Confined to the client's loop.
final class LeaderFinder {
  /// The result of a search.
  sealed interface Result {
    /// PD's leader, as `host:port`.
    record Leader(String address) implements Result {}

    /// No member named a leader; `why` lists each member's failure.
    record Nobody(String why) implements Result {}

    /// PD belongs to another cluster.
    record WrongCluster(CairnException error) implements Result {}
  }

  interface Listener {
    void found(Result result);
  }

  private final Loop loop;
  private final Clock clock;
  private final ChannelPool channels;
  private final PdClientConfig config;
  private final TreeSet<String> members = new TreeSet<>();
  private final List<Listener> waiting = new ArrayList<>();
  private long clusterId;
  private long learnedNanos;
  private @Nullable String leader;
  private @Nullable Search search;

  LeaderFinder(Loop loop, Clock clock, ChannelPool channels, PdClientConfig config) {
    this.loop = loop;
    this.clock = clock;
    this.channels = channels;
    this.config = config;
    this.clusterId = config.clusterId();
    for (String endpoint : config.endpoints()) {
      members.add(HostPort.parse(endpoint, "a PD endpoint").toString());
    }
  }

  private void learn(GetMembersResponse answer) {
    learnedNanos = clock.monotonicNanos();
    for (Member known : answer.getMembersList()) {
      for (String url : known.getClientUrlsList()) {
        members.add(HostPort.parse(url, "PD member " + known.getName()).toString());
      }
    }
  }

  private void learnFrom(String knownLeader) {
    if (clock.monotonicNanos() - learnedNanos < config.learnEvery().toNanos()) {
      return;
    }
    learnedNanos = clock.monotonicNanos();
    Unary.start(
        channels.channel(knownLeader),
        PDGrpc.getGetMembersMethod(),
        GetMembersRequest.getDefaultInstance(),
        config.attemptTimeout(),
        (_, answer) ->
            loop.execute(() -> {
              // If it is no longer the leader, the next call will detect that.
              if (answer != null && answer.getHeader().getClusterId() == clusterId) {
                learn(answer);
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
      learnFrom(leader);
      listener.found(new Result.Leader(leader));
      return;
    }
    waiting.add(listener);
    if (search == null) {
      search = new Search();
      search.start();
    }
  }

  /// Forgets the leader after a failed call to it, so that the next [#find] searches again.
  void doubt(String address) {
    if (address.equals(leader)) {
      leader = null;
    }
  }

  private void finish(Result result) {
    search = null;
    if (result instanceof Result.Leader found) {
      leader = found.address();
    }
    var listeners = List.copyOf(waiting);
    waiting.clear();
    for (Listener listener : listeners) {
      listener.found(result);
    }
  }

  private final class Search {
    private final List<String> failures = new ArrayList<>();
    private int outstanding;
    private boolean over;

    void start() {
      var asked = List.copyOf(members);
      outstanding = asked.size();
      for (String member : asked) {
        channels.retryNow(member);
        Unary.start(
            channels.channel(member),
            PDGrpc.getGetMembersMethod(),
            GetMembersRequest.getDefaultInstance(),
            config.attemptTimeout(),
            (status, answer) -> loop.execute(() -> answered(member, status, answer)));
      }
    }

    private void answered(String member, Status status, @Nullable GetMembersResponse answer) {
      outstanding--;
      if (over) {
        return;
      }
      Result result = judge(member, status, answer);
      if (result instanceof Result.Nobody nobody) {
        failures.add(nobody.why());
        if (outstanding > 0) {
          return;
        }
        result = new Result.Nobody(String.join("; ", failures));
      }
      over = true;
      finish(result);
    }

    private Result judge(String member, Status status, @Nullable GetMembersResponse answer) {
      if (answer == null) {
        return new Result.Nobody(member + ": " + describe(status));
      }
      if (answer.getHeader().hasError()) {
        return new Result.Nobody(member + ": " + answer.getHeader().getError().getMessage());
      }
      long cluster = answer.getHeader().getClusterId();
      if (clusterId != 0 && cluster != clusterId) {
        return new Result.WrongCluster(
            new CairnException(
                ErrorCode.CLUSTER_MISMATCH,
                "PD at " + member + " belongs to cluster " + cluster + ", expected " + clusterId));
      }
      Member named = answer.getLeader();
      if (cluster == 0 || named.getMemberId() == 0 || named.getClientUrlsCount() == 0) {
        return new Result.Nobody(member + ": no known leader");
      }
      clusterId = cluster;
      learn(answer);
      return new Result.Leader(
          HostPort.parse(named.getClientUrls(0), "PD member " + named.getName()).toString());
    }
  }

  static String describe(Status status) {
    String text = status.getDescription();
    return status.getCode() + (text == null ? "" : " " + text);
  }
}
