package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.base.env.Loops;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.service.etcd.EtcdStore;
import io.grpc.BindableService;
import java.util.List;
import java.util.function.Supplier;
import kvproto.etcdserverpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// The etcd gRPC services that PD implements.
public record EtcdServices(List<BindableService> all) {
  /// `currentStore` is read on every call and returns null unless this member is the leader; calls
  /// that need the store then fail with "no leader". Membership changes run on `commitPool`.
  public static EtcdServices of(
      Supplier<@Nullable EtcdStore> currentStore,
      Membership membership,
      MembershipService membershipService,
      Loops.Pool commitPool) {
    var guard = new LeaderGuard(currentStore);
    return new EtcdServices(
        List.of(
            new EtcdKvService(guard),
            new MetaStorageService(guard),
            new EtcdWatchService(guard),
            new EtcdLeaseService(guard),
            new EtcdClusterService(membership, membershipService, commitPool),
            new EtcdMaintenanceService(guard, membership, membershipService),
            new EtcdAuthService()));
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
