package dev.cairn.it.cluster;

import com.google.protobuf.ByteString;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.ChecksumAlgorithm;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.tikvpb.TikvGrpc;

/// Sends RPCs directly to one peer of a Region, without a client library.
///
/// @param address the store's address
/// @param region as PD reported it
public record Replica(ChannelCache channels, String address, Region region, Peer peer) {
  private static final long SECONDS_PER_CALL = 20;

  /// A stub with a fresh deadline.
  public TikvGrpc.TikvBlockingStub stub() {
    return TikvGrpc.newBlockingStub(channels.to(address))
        .withDeadlineAfter(SECONDS_PER_CALL, TimeUnit.SECONDS);
  }

  /// The context for a request that only the leader may serve.
  public Context leaderContext() {
    return Context.newBuilder()
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setPeer(peer)
        .build();
  }

  /// The context for a replica read, which a follower serves after a read index.
  public Context replicaReadContext() {
    return leaderContext().toBuilder().setReplicaRead(true).build();
  }

  /// Whether this peer serves leader reads.
  public boolean isLeader() {
    var request =
        RawGetRequest.newBuilder().setContext(leaderContext()).setKey(region.getStartKey()).build();
    return !stub().rawGet(request).hasRegionError();
  }

  /// Reads a key with a replica read.
  public RawGetResponse get(ByteString key) {
    return stub()
        .rawGet(RawGetRequest.newBuilder().setContext(replicaReadContext()).setKey(key).build());
  }

  /// The checksum of this peer's whole Region, up to date as of the call.
  public RawChecksumResponse checksum() {
    var all = KeyRange.newBuilder().setStartKey(region.getStartKey()).setEndKey(region.getEndKey());
    return stub()
        .rawChecksum(
            RawChecksumRequest.newBuilder()
                .setContext(replicaReadContext())
                .setAlgorithm(ChecksumAlgorithm.Crc64_Xor)
                .addRanges(all)
                .build());
  }
}
