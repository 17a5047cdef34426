package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.server.txn.RegionLeaders;
import dev.cairn.sim.runtime.SimMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.Context;
import kvproto.pdpb.Region;

/// Sends a store's status checks over the simulated network. Used by the fibers of that store.
record SimRegionLeaders(SimulatedCluster cluster, SimMachine machine, SimPdClient pd)
    implements RegionLeaders {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  @Override
  public Region locate(Key stored) throws IOException {
    var info =
        await(pd.request(services -> Optional.ofNullable(services.driver().regionOf(stored))))
            .orElse(null);
    var leader = info == null ? null : info.leader();
    if (info == null || leader == null) {
      throw new IOException("PD knows no leader");
    }
    return Region.newBuilder()
        .setRegion(RegionCodec.toProto(info.region()))
        .setLeader(RegionCodec.toProto(leader))
        .build();
  }

  @Override
  public CheckTxnStatusResponse send(CheckTxnStatusRequest request) throws IOException {
    return (CheckTxnStatusResponse) call(request.getContext(), request);
  }

  @Override
  public CheckSecondaryLocksResponse send(CheckSecondaryLocksRequest request) throws IOException {
    return (CheckSecondaryLocksResponse) call(request.getContext(), request);
  }

  private Object call(Context context, Object request) throws IOException {
    var node = cluster.nodeOf(context.getPeer().getStoreId());
    if (node == null) {
      throw new IOException("no such store");
    }
    int from = machine.number();
    int to = node.machine().number();
    var network = cluster.network();
    var reply = new CompletableFuture<Object>();
    Runnable serve =
        () ->
            node.serveTxn(service ->
                service.serve(
                    request, response -> network.send(to, from, () -> reply.complete(response))));
    var _ = network.send(from, to, serve);
    return await(reply);
  }

  private <T> T await(CompletableFuture<T> reply) throws IOException {
    var fiber = cluster.world().fiber();
    var _ = reply.thenRun(fiber::wake);
    if (!fiber.await(reply::isDone, TIMEOUT_NANOS) || reply.isCompletedExceptionally()) {
      throw new IOException("no response");
    }
    return reply.join();
  }
}
