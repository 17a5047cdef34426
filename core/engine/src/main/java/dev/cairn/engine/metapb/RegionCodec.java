package dev.cairn.engine.metapb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import kvproto.metapb.PeerRole;
import kvproto.metapb.RegionEpoch;
import kvproto.raft_serverpb.MergedRecord;

/// Converts Regions to and from `metapb`, their format on disk and on the wire.
public final class RegionCodec {
  private RegionCodec() {}

  /// Encodes a Region.
  public static kvproto.metapb.Region toProto(Region region) {
    var proto =
        kvproto.metapb.Region.newBuilder()
            .setId(region.id())
            .setStartKey(bytes(region.range().start()))
            .setEndKey(bytes(region.range().end()))
            .setRegionEpoch(toProto(region.epoch()))
            .setIsInFlashback(region.flashback() != 0)
            .setFlashbackStartTs(region.flashback());
    for (var peer : region.peers()) {
      proto.addPeers(toProto(peer));
    }
    return proto.build();
  }

  /// Encodes an epoch.
  public static RegionEpoch toProto(Epoch epoch) {
    return RegionEpoch.newBuilder().setConfVer(epoch.confVer()).setVersion(epoch.version()).build();
  }

  /// Encodes a peer.
  public static kvproto.metapb.Peer toProto(Peer peer) {
    var role =
        switch (peer.role()) {
          case VOTER -> PeerRole.Voter;
          case LEARNER -> PeerRole.Learner;
          case INCOMING_VOTER -> PeerRole.IncomingVoter;
          case DEMOTING_VOTER -> PeerRole.DemotingVoter;
        };
    return kvproto.metapb.Peer.newBuilder()
        .setId(peer.id())
        .setStoreId(peer.store())
        .setRole(role)
        .build();
  }

  /// Encodes the id of a merged source Region.
  public static MergedRecord convertMergedSources(long region) {
    return MergedRecord.newBuilder().setSourceRegionId(region).build();
  }

  /// Decodes the ids of merged source Regions.
  public static List<Long> convertMergedSources(List<MergedRecord> records) {
    return records.stream().map(MergedRecord::getSourceRegionId).toList();
  }

  /// Serializes a Region for a log entry.
  public static byte[] toBytes(Region region) {
    return toProto(region).toByteArray();
  }

  /// Parses a Region from a log entry. Throws [IllegalArgumentException] if it is malformed.
  public static Region fromBytes(byte[] bytes) {
    try {
      return fromProto(kvproto.metapb.Region.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("cannot parse region metadata", e);
    }
  }

  /// Decodes a Region.
  public static Region fromProto(kvproto.metapb.Region proto) {
    return new Region(
        proto.getId(),
        new KeyRange(key(proto.getStartKey()), key(proto.getEndKey())),
        fromProto(proto.getRegionEpoch()),
        proto.getPeersList().stream().map(RegionCodec::fromProto).toList(),
        proto.getFlashbackStartTs());
  }

  /// Decodes an epoch.
  public static Epoch fromProto(RegionEpoch proto) {
    return new Epoch(proto.getConfVer(), proto.getVersion());
  }

  /// Decodes a peer.
  public static Peer fromProto(kvproto.metapb.Peer proto) {
    var role =
        switch (proto.getRole()) {
          case Voter, UNRECOGNIZED -> Peer.Role.VOTER;
          case Learner -> Peer.Role.LEARNER;
          case IncomingVoter -> Peer.Role.INCOMING_VOTER;
          case DemotingVoter -> Peer.Role.DEMOTING_VOTER;
        };
    return new Peer(proto.getId(), proto.getStoreId(), role);
  }

  /// Wraps a key without copying its bytes.
  public static ByteString bytes(Key key) {
    return UnsafeByteOperations.unsafeWrap(key.bytes());
  }

  /// Copies protobuf bytes into a key.
  public static Key key(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }
}
