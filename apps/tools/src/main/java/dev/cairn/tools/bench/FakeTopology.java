package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.format.TikvVersion;
import java.util.Locale;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.PeerStat;
import kvproto.pdpb.RegionHeartbeatRequest;

/// Simulated Regions and stores that exist only in PD. Each Region has three evenly spread
/// replicas, some traffic, and a size that triggers neither merge nor split.
///
/// @param regions their number; they are indexed from 0 in key order
/// @param stores their number; IDs start at 1
public record FakeTopology(int regions, int stores) {
  private static final int REPLICAS = 3;
  private static final long FIRST_ID = 1_000_000;
  private static final int IDS_PER_REGION = 1 + REPLICAS;

  public FakeTopology {
    if (regions < 1 || stores < REPLICAS) {
      throw new IllegalArgumentException(
          "at least 1 Region and " + REPLICAS + " stores are required");
    }
  }

  Store store(long id) {
    return Store.newBuilder()
        .setId(id)
        .setAddress("simulated-" + id + ":20160")
        .setVersion(TikvVersion.REPORTED)
        .build();
  }

  /// The bootstrap Region. PD allocates IDs above those in it.
  Region bootstrapRegion() {
    long id = FIRST_ID + (long) regions * IDS_PER_REGION;
    return Region.newBuilder()
        .setId(id)
        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
        .addPeers(Peer.newBuilder().setId(id + 1).setStoreId(1))
        .build();
  }

  /// The store ID of the Region's leader.
  int leader(int number) {
    return 1 + number % stores;
  }

  ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "r%09d", number));
  }

  /// The Region's traffic in the ten seconds of a store heartbeat, at the rate of [#heartbeat].
  PeerStat peerStat(int number) {
    var minute = heartbeat(number);
    return PeerStat.newBuilder()
        .setRegionId(minute.getRegion().getId())
        .setWrittenBytes(minute.getBytesWritten() / 6)
        .setWrittenKeys(minute.getKeysWritten() / 6)
        .setReadBytes(minute.getBytesRead() / 6)
        .setReadKeys(minute.getKeysRead() / 6)
        .build();
  }

  /// The heartbeat that the Region's leader sends once a minute.
  RegionHeartbeatRequest heartbeat(int number) {
    long id = FIRST_ID + (long) number * IDS_PER_REGION;
    var region =
        Region.newBuilder()
            .setId(id)
            .setStartKey(number == 0 ? ByteString.EMPTY : key(number))
            .setEndKey(number == regions - 1 ? ByteString.EMPTY : key(number + 1))
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(REPLICAS).setVersion(2));
    for (int i = 0; i < REPLICAS; i++) {
      region.addPeers(Peer.newBuilder().setId(id + 1 + i).setStoreId(1 + (number + i) % stores));
    }
    return RegionHeartbeatRequest.newBuilder()
        .setRegion(region)
        .setLeader(region.getPeers(0))
        .setTerm(6)
        .setBytesWritten(1 << 20)
        .setKeysWritten(4_000)
        .setBytesRead(1 << 20)
        .setKeysRead(4_000)
        .setApproximateSize(96 << 20)
        .setApproximateKeys(400_000)
        .build();
  }
}
