package dev.cairn.it.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kvproto.metapb.Store;
import kvproto.metapb.StoreState;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetOperatorRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.OperatorStatus;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.Region;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ScanRegionsRequest;
import org.jspecify.annotations.Nullable;

/// Queries PD, without caching. Throws `StatusRuntimeException` while PD is down.
public final class PdView {
  private static final long SECONDS_PER_CALL = 5;

  private final ChannelCache channels;
  private final Supplier<List<String>> members;

  /// Asked first, since a paused member costs a whole deadline.
  private volatile String lastResponder = "";

  PdView(ChannelCache channels, Supplier<List<String>> members) {
    this.channels = channels;
    this.members = members;
  }

  /// The `host:port` of the PD leader, according to the first member that knows one.
  public String leader() {
    @Nullable StatusRuntimeException last = null;
    var addresses = new ArrayList<>(members.get());
    var preferred = lastResponder;
    if (addresses.remove(preferred)) {
      addresses.addFirst(preferred);
    }
    for (var address : addresses) {
      try {
        var response =
            PDGrpc.newBlockingStub(channels.to(address))
                .withDeadlineAfter(SECONDS_PER_CALL, TimeUnit.SECONDS)
                .getMembers(GetMembersRequest.getDefaultInstance());
        if (response.getLeader().getClientUrlsCount() > 0) {
          lastResponder = address;
          return URI.create(response.getLeader().getClientUrls(0)).getAuthority();
        }
      } catch (StatusRuntimeException e) {
        last = e;
      }
    }
    throw last == null
        ? Status.UNAVAILABLE.withDescription("no PD leader").asRuntimeException()
        : last;
  }

  /// A stub for the leader, with a fresh deadline.
  public PDGrpc.PDBlockingStub stub() {
    return stub(SECONDS_PER_CALL);
  }

  /// A stub with a long deadline, for calls that wait for Region splits.
  public PDGrpc.PDBlockingStub longDeadlineStub() {
    return stub(RealCluster.DEADLINE.toSeconds());
  }

  private PDGrpc.PDBlockingStub stub(long seconds) {
    var addresses = members.get();
    var leader = addresses.size() == 1 ? addresses.getFirst() : leader();
    return PDGrpc.newBlockingStub(channels.to(leader)).withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }

  /// The request header with the cluster id.
  public RequestHeader header() {
    var members = stub().getMembers(GetMembersRequest.getDefaultInstance());
    return RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build();
  }

  /// The stores that are not tombstones.
  public List<Store> stores() {
    var request =
        GetAllStoresRequest.newBuilder()
            .setHeader(header())
            .setExcludeTombstoneStores(true)
            .build();
    return stub().getAllStores(request).getStoresList().stream()
        .filter(store -> store.getState() != StoreState.Tombstone)
        .toList();
  }

  /// All Regions with their leaders, by key.
  public List<Region> regions() {
    var request = ScanRegionsRequest.newBuilder().setHeader(header()).setLimit(10_000).build();
    return stub().scanRegions(request).getRegionsList();
  }

  /// The Region that holds the key, with its leader if it has one.
  public Region region(ByteString key) {
    var request = GetRegionRequest.newBuilder().setHeader(header()).setRegionKey(key).build();
    var response = stub().getRegion(request);
    return Region.newBuilder()
        .setRegion(response.getRegion())
        .setLeader(response.getLeader())
        .addAllDownPeers(response.getDownPeersList())
        .addAllPendingPeers(response.getPendingPeersList())
        .build();
  }

  /// Whether any Region has a running operator.
  public boolean hasRunningOperators() {
    var template = GetOperatorRequest.newBuilder().setHeader(header());
    return regions().stream()
        .map(region -> template.setRegionId(region.getRegion().getId()).build())
        .map(request -> stub().getOperator(request))
        .anyMatch(operator ->
            !operator.getHeader().hasError() && operator.getStatus() == OperatorStatus.RUNNING);
  }

  /// The `host:port` of a store.
  public String storeAddress(long id) {
    var request = GetStoreRequest.newBuilder().setHeader(header()).setStoreId(id).build();
    return stub().getStore(request).getStore().getAddress();
  }

  /// The stores and Regions, for failure messages.
  String describe() {
    return "stores:\n" + stores() + "\nregions:\n" + regions();
  }
}
