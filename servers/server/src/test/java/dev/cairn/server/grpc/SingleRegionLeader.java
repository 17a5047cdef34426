package dev.cairn.server.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.server.txn.RegionLeaders;
import java.util.function.Supplier;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.pdpb.Region;
import kvproto.tikvpb.TikvGrpc;

/// Finds every key in the one Region of a [GrpcTestServer], and sends to that server.
record SingleRegionLeader(Supplier<TikvGrpc.TikvBlockingStub> store) implements RegionLeaders {
  @Override
  public Region locate(Key stored) {
    var context = GrpcTestServer.context();
    var region = Region.newBuilder().setLeader(context.getPeer());
    region.getRegionBuilder().setId(context.getRegionId()).setRegionEpoch(context.getRegionEpoch());
    return region.build();
  }

  @Override
  public CheckTxnStatusResponse send(CheckTxnStatusRequest request) {
    return store.get().kvCheckTxnStatus(request);
  }

  @Override
  public CheckSecondaryLocksResponse send(CheckSecondaryLocksRequest request) {
    return store.get().kvCheckSecondaryLocks(request);
  }
}
