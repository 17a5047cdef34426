package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.MayBeNull;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `GET /region/id/{id}`. Keys are in hexadecimal, and sizes in MiB.
public record RegionResponse(
    long id,
    String startKey,
    String endKey,
    Epoch epoch,
    List<Peer> peers,
    Leader leader,
    @OmitEmpty List<DownPeer> downPeers,
    @OmitEmpty List<Peer> pendingPeers,
    @OmitEmpty List<String> buckets,
    @MayBeAbsent long cpuUsage,
    long writtenBytes,
    long readBytes,
    long writtenKeys,
    long readKeys,
    long approximateSize,
    long approximateKeys,
    @MayBeAbsent long approximateKvSize) {
  /// `GET /regions`, and the other lists of Regions.
  public record Listing(int count, List<RegionResponse> regions) {}

  /// `GET /regions/count`. Its list is always null.
  public record Count(int count, @MayBeNull @Nullable List<RegionResponse> regions) {}

  public record Epoch(@MayBeAbsent long confVer, @MayBeAbsent long version) {}

  public record Peer(
      long id, long storeId, @OmitEmpty int role, String roleName, @OmitEmpty boolean isLearner) {}

  /// A [Peer], or [#NONE] if PD knows no leader.
  public record Leader(
      @OmitEmpty long id,
      @OmitEmpty long storeId,
      @OmitEmpty int role,
      String roleName,
      @OmitEmpty boolean isLearner) {
    public static final Leader NONE = new Leader(0, 0, 0, "", false);

    public static Leader of(Peer peer) {
      return new Leader(peer.id, peer.storeId, peer.role, peer.roleName, peer.isLearner);
    }
  }

  public record DownPeer(long downSeconds, Peer peer) {}

  public List<Long> storeIds() {
    return peers.stream().map(Peer::storeId).toList();
  }
}
