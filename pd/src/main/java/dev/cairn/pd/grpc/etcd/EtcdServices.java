package dev.cairn.pd.grpc.etcd;

import dev.cairn.base.env.Loops;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.revisions.Revisions;
import dev.cairn.pd.roster.Roster;
import io.grpc.BindableService;
import java.util.List;
import java.util.function.Supplier;
import kvproto.etcdserverpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// The etcd gRPC services that PD implements.
public record EtcdServices(List<BindableService> all) {
  /// `leading` is read on every call and returns null unless this member is the leader; calls that
  /// need the store then fail with "no leader". Membership changes run on `durable`.
  public static EtcdServices of(
      Supplier<@Nullable Revisions> leading,
      Membership membership,
      Roster roster,
      Loops.Pool durable) {
    var lead = new Lead(leading);
    return new EtcdServices(
        List.of(
            new KvCalls(lead),
            new MetaStorageCalls(lead),
            new WatchCalls(lead),
            new LeaseCalls(lead),
            new ClusterCalls(membership, roster, durable),
            new MaintenanceCalls(lead, membership, roster),
            new AuthCalls()));
  }

  /// The response header for the given leader term, without the revision.
  public static ResponseHeader header(Membership membership, long term) {
    return ResponseHeader.newBuilder()
        .setClusterId(membership.clusterId())
        .setMemberId(membership.self().id())
        .setRaftTerm(term)
        .build();
  }
}
