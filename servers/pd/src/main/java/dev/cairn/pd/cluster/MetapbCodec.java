package dev.cairn.pd.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Region;
import kvproto.metapb.NodeState;
import kvproto.metapb.StoreLabel;
import kvproto.metapb.StoreState;

/// Converts stores to and from `metapb` messages, and stores and Regions to and from PD metadata.
public final class MetapbCodec {
  private MetapbCodec() {}

  /// Converts a store to protobuf.
  public static kvproto.metapb.Store toProto(StoreMeta store) {
    var out =
        kvproto.metapb.Store.newBuilder()
            .setId(store.id())
            .setAddress(store.address())
            .setPeerAddress(store.endpoints().peer())
            .setStatusAddress(store.endpoints().status())
            .setVersion(store.build().version())
            .setGitHash(store.build().gitHash())
            .setDeployPath(store.build().deployPath())
            .setStartTimestamp(store.startTimestamp())
            .setLastHeartbeat(store.lastHeartbeatMillis() * 1_000_000)
            .setPhysicallyDestroyed(store.physicallyDestroyed());
    out.setState(
        switch (store.state()) {
          case PREPARING, UP -> StoreState.Up;
          case OFFLINE -> StoreState.Offline;
          case TOMBSTONE -> StoreState.Tombstone;
        });
    out.setNodeState(nodeState(store.state()));
    for (var label : store.labels()) {
      out.addLabels(StoreLabel.newBuilder().setKey(label.key()).setValue(label.value()));
    }
    return out.build();
  }

  /// Converts a store state to its protobuf node state.
  public static NodeState nodeState(StoreMeta.State state) {
    return switch (state) {
      case PREPARING -> NodeState.Preparing;
      case UP -> NodeState.Serving;
      case OFFLINE -> NodeState.Removing;
      case TOMBSTONE -> NodeState.Removed;
    };
  }

  /// Converts a store from protobuf.
  public static StoreMeta fromProto(kvproto.metapb.Store store) {
    var state =
        switch (store.getState()) {
          case Up, UNRECOGNIZED ->
              store.getNodeState() == NodeState.Preparing
                  ? StoreMeta.State.PREPARING
                  : StoreMeta.State.UP;
          case Offline -> StoreMeta.State.OFFLINE;
          case Tombstone -> StoreMeta.State.TOMBSTONE;
        };
    return new StoreMeta(
        store.getId(),
        store.getAddress(),
        new StoreMeta.Endpoints(store.getPeerAddress(), store.getStatusAddress()),
        new StoreMeta.Build(store.getVersion(), store.getGitHash(), store.getDeployPath()),
        store.getLabelsList().stream()
            .map(label -> new StoreMeta.Label(label.getKey(), label.getValue()))
            .toList(),
        store.getStartTimestamp(),
        state,
        store.getPhysicallyDestroyed(),
        store.getLastHeartbeat() / 1_000_000);
  }

  /// Converts a Region from protobuf, without its flashback state, which only stores keep. Throws
  /// [IllegalArgumentException] if its range is inverted.
  public static Region fromProto(kvproto.metapb.Region proto) {
    var region = RegionCodec.fromProto(proto);
    return new Region(region.id(), region.range(), region.epoch(), region.peers());
  }

  /// Serializes a store for PD metadata.
  public static byte[] encode(StoreMeta store) {
    return toProto(store).toByteArray();
  }

  /// Parses a store from PD metadata. The key is only used in the error message.
  public static StoreMeta decodeStore(Key metaKey, byte[] value) {
    try {
      return fromProto(kvproto.metapb.Store.parseFrom(value));
    } catch (InvalidProtocolBufferException e) {
      throw corruptRecord(metaKey, e);
    }
  }

  /// Parses a Region from PD metadata. The key is only used in the error message.
  public static Region decodeRegion(Key metaKey, byte[] value) {
    try {
      return fromProto(kvproto.metapb.Region.parseFrom(value));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw corruptRecord(metaKey, e);
    }
  }

  private static CairnException corruptRecord(Key metaKey, Exception cause) {
    return new CairnException(
        ErrorCode.FILE_CORRUPT, "corrupt record in PD metadata at key '" + metaKey + "'", cause);
  }
}
