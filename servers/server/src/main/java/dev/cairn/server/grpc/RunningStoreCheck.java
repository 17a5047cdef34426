package dev.cairn.server.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.StoreLookup;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetClusterInfoRequest;
import kvproto.debugpb.GetStoreInfoRequest;

/// Refuses to start a store whose id is in use at its registered address.
///
/// PD's own check relies on heartbeats, so it misses a copied data directory just after a PD leader
/// change, while the original cannot reach PD, and when both advertise the same address.
public record RunningStoreCheck(PdClient pd, ChannelPool channels) {
  private static final long TIMEOUT_SECONDS = 10;

  /// Blocks. Call it before the store serves: until then the store itself does not tell its id.
  /// Throws [CairnException]: DATA_DIR_FOREIGN.
  public void check(long cluster, long store) {
    if (PdClient.await(pd.store(store)) instanceof StoreLookup.Found(var registered)
        && runsAt(registered.getAddress(), cluster, store)) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "store %d is already running at %s: this process has a copy of its data directory, which must not be used"
              .formatted(store, registered.getAddress()));
    }
  }

  private boolean runsAt(String address, long cluster, long store) {
    try {
      var debug =
          DebugGrpc.newBlockingStub(channels.channel(address))
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return debug.getStoreInfo(GetStoreInfoRequest.getDefaultInstance()).getStoreId() == store
          && debug.getClusterInfo(GetClusterInfoRequest.getDefaultInstance()).getClusterId()
              == cluster;
    } catch (StatusRuntimeException | CairnException _) {
      // No store serves there, or the address is malformed.
      return false;
    } finally {
      channels.drop(address);
    }
  }
}
