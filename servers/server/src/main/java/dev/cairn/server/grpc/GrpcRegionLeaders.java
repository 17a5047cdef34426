package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Interrupts;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.txn.RegionLeaders;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.Context;
import kvproto.pdpb.Region;
import kvproto.tikvpb.TikvGrpc;

/// Reaches Region leaders through PD and the store's own channels, and so with its certificate.
public record GrpcRegionLeaders(PdClient pd, AddressBook stores, ChannelPool channels)
    implements RegionLeaders {
  private static final long TIMEOUT_SECONDS = 2;

  @Override
  public Region locate(Key stored) throws IOException {
    return await(pd.region(ByteString.copyFrom(stored.bytes())), "PD")
        .filter(region -> region.getLeader().getStoreId() != 0)
        .orElseThrow(() -> new IOException("PD knows no leader for one of its Regions"));
  }

  @Override
  public CheckTxnStatusResponse send(CheckTxnStatusRequest request) throws IOException {
    var address = address(request.getContext());
    return await(stub(address).kvCheckTxnStatus(request), address);
  }

  @Override
  public CheckSecondaryLocksResponse send(CheckSecondaryLocksRequest request) throws IOException {
    var address = address(request.getContext());
    return await(stub(address).kvCheckSecondaryLocks(request), address);
  }

  private String address(Context context) throws IOException {
    long store = context.getPeer().getStoreId();
    var found = new CompletableFuture<StoreAddress>();
    stores.find(store, found::complete);
    if (await(found, "PD") instanceof StoreAddress.At(var address)) {
      return address;
    }
    throw new IOException("PD has no address for store " + store);
  }

  private TikvGrpc.TikvFutureStub stub(String address) {
    return TikvGrpc.newFutureStub(channels.channel(address))
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static <T> T await(Future<T> response, String server) throws IOException {
    try {
      return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw Interrupts.failure("interrupted while waiting for " + server, e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("no response from " + server + ": " + e, e);
    }
  }
}
