package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import java.util.Locale;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.RegionHeartbeatRequest;

/// Regions and stores that only PD believes in: three replicas each, spread evenly, neither so
/// small that they were merged nor so large that they were divided, and all of them in use.
///
/// @param regions how many, numbered from 0 in the order of their keys
/// @param stores how many, with ids from 1
public record PretendRegions(int regions, int stores) {
  private static final int REPLICAS = 3;
  private static final long FIRST_ID = 1_000_000;
  private static final int IDS_EACH = 1 + REPLICAS;

  public PretendRegions {
    if (regions < 1 || stores < REPLICAS) {
      throw new IllegalArgumentException(
          "there must be a Region and " + REPLICAS + " stores at least");
    }
  }

  Store store(long id) {
    return Store.newBuilder()
        .setId(id)
        .setAddress("pretend-" + id + ":20160")
        .setVersion("8.5.0")
        .build();
  }

  /// The one that the cluster begins with. PD gives ids above its own.
  Region first() {
    long id = FIRST_ID + (long) regions * IDS_EACH;
    return Region.newBuilder()
        .setId(id)
        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
        .addPeers(Peer.newBuilder().setId(id + 1).setStoreId(1))
        .build();
  }

  /// The store whose replica leads.
  int leader(int number) {
    return 1 + number % stores;
  }

  ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "r%09d", number));
  }

  /// What the leader says once a minute.
  RegionHeartbeatRequest report(int number) {
    long id = FIRST_ID + (long) number * IDS_EACH;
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
