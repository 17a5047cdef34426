package dev.cairn.benchmarks.limits;

import io.grpc.stub.StreamObserver;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;

/// Tells raw clients of one Region and one store, both at the address of this PD.
final class NullPd extends PDGrpc.PDImplBase {
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setClusterId(1).build();
  private static final Peer PEER = Peer.newBuilder().setId(3).setStoreId(1).build();
  private static final Region REGION =
      Region.newBuilder()
          .setId(2)
          .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
          .addPeers(PEER)
          .build();

  private final String address;

  NullPd(String address) {
    this.address = address;
  }

  static <R> void respond(StreamObserver<R> call, R response) {
    call.onNext(response);
    call.onCompleted();
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> call) {
    var member =
        Member.newBuilder().setName("null").setMemberId(1).addClientUrls("http://" + address);
    respond(
        call,
        GetMembersResponse.newBuilder()
            .setHeader(HEADER)
            .addMembers(member)
            .setLeader(member)
            .build());
  }

  @Override
  public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> call) {
    respond(
        call,
        GetRegionResponse.newBuilder().setHeader(HEADER).setRegion(REGION).setLeader(PEER).build());
  }

  @Override
  public void scanRegions(ScanRegionsRequest request, StreamObserver<ScanRegionsResponse> call) {
    var region = kvproto.pdpb.Region.newBuilder().setRegion(REGION).setLeader(PEER);
    respond(call, ScanRegionsResponse.newBuilder().setHeader(HEADER).addRegions(region).build());
  }

  @Override
  public void getStore(GetStoreRequest request, StreamObserver<GetStoreResponse> call) {
    var store = Store.newBuilder().setId(PEER.getStoreId()).setAddress(address);
    respond(call, GetStoreResponse.newBuilder().setHeader(HEADER).setStore(store).build());
  }
}
