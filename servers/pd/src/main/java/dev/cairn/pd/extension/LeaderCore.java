package dev.cairn.pd.extension;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.api.grpc.StoreHealthProber;
import dev.cairn.pd.metadata.kv.FencedMetaStore;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.TsoAllocator;
import java.util.function.Consumer;

/// The leader's components that every extension may use until the term ends.
///
/// @param meta the replicated metadata; it refuses changes after the term
/// @param dispatcher runs the handlers of gRPC services
/// @param probes the connections to the stores
/// @param env its loops are watched, so one that hangs makes PD unready
/// @param onFailure stops PD, unless the failure only says that the term has ended
public record LeaderCore(
    Env env,
    FencedMetaStore meta,
    TsoAllocator oracle,
    PlacementDriver driver,
    KeyspaceManager keyspaces,
    GcStateManager safePoints,
    EtcdStore etcd,
    MembershipService members,
    RpcDispatcher dispatcher,
    StoreHealthProber probes,
    Consumer<Throwable> onFailure) {

  /// A new timestamp. Throws PD_NOT_LEADING while the lease has lapsed.
  public long nextTimestamp() {
    return oracle.next(1);
  }

  /// Fails a call unless this member is certain to be the leader. A call that commits nothing needs
  /// this after it has read.
  public void requireLease() {
    if (!meta.hasLease()) {
      throw new CairnException(ErrorCode.PD_NOT_LEADING, "not leader");
    }
  }
}
