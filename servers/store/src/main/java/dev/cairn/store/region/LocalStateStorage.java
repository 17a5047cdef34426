package dev.cairn.store.region;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.metapb.RegionCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kvproto.raft_serverpb.RegionLocalState;
import kvproto.raft_serverpb.StoreIdent;

/// Reads and writes the metadata of a store and its Regions in the `raft` column family.
public final class LocalStateStorage {
  private LocalStateStorage() {}

  /// The store's identity: its cluster id and store id.
  public record Ident(long cluster, long store) {}

  /// The store's identity, if it has one yet.
  public static Optional<Ident> ident(Reads reads) {
    byte[] value = reads.get(ColumnFamily.RAFT, LocalKeys.STORE_IDENT);
    if (value == null) {
      return Optional.empty();
    }
    try {
      var proto = StoreIdent.parseFrom(value);
      return Optional.of(new Ident(proto.getClusterId(), proto.getStoreId()));
    } catch (InvalidProtocolBufferException e) {
      throw corruptValue(LocalKeys.STORE_IDENT, e);
    }
  }

  /// Sets the store's identity.
  public static void putIdent(WriteBatch batch, Ident ident) {
    batch.put(
        ColumnFamily.RAFT,
        LocalKeys.STORE_IDENT,
        StoreIdent.newBuilder()
            .setClusterId(ident.cluster())
            .setStoreId(ident.store())
            .build()
            .toByteArray());
  }

  /// The states of all local peers, in ascending order of Region id.
  public static List<LocalPeerState> allPeers(Reads reads) {
    var states = new ArrayList<LocalPeerState>();
    try (var cursor = reads.cursor(ColumnFamily.RAFT, LocalKeys.REGIONS)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        if (LocalKeys.isRegionState(cursor.key())) {
          states.add(decode(cursor.key(), cursor.value()));
        }
      }
    }
    return states;
  }

  /// The state of the Region's local peer.
  public static Optional<LocalPeerState> peer(Reads reads, long region) {
    byte[] key = LocalKeys.regionState(region);
    byte[] value = reads.get(ColumnFamily.RAFT, key);
    return value == null ? Optional.empty() : Optional.of(decode(key, value));
  }

  /// The peer's state as stored. Its own id is in the first removed record.
  public static Optional<RegionLocalState> storedPeerState(Reads reads, long region) {
    byte[] key = LocalKeys.regionState(region);
    byte[] value = reads.get(ColumnFamily.RAFT, key);
    if (value == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(RegionLocalState.parseFrom(value));
    } catch (InvalidProtocolBufferException e) {
      throw corruptValue(key, e);
    }
  }

  /// Stages a peer's state.
  public static void putPeer(WriteBatch batch, LocalPeerState state) {
    var phase =
        switch (state.phase()) {
          case NORMAL -> kvproto.raft_serverpb.PeerState.Normal;
          case APPLYING -> kvproto.raft_serverpb.PeerState.Applying;
          case MERGING -> kvproto.raft_serverpb.PeerState.Merging;
          case TOMBSTONE -> kvproto.raft_serverpb.PeerState.Tombstone;
        };
    // The peer's own id goes into the removed records, because a tombstone's Region no longer lists
    // it.
    var proto =
        RegionLocalState.newBuilder()
            .setState(phase)
            .setRegion(RegionCodec.toProto(state.region()))
            .addRemovedRecords(kvproto.metapb.Peer.newBuilder().setId(state.peerId()));
    state
        .mergedSources()
        .forEach(id -> proto.addMergedRecords(RegionCodec.convertMergedSources(id)));
    var merge = state.merge();
    if (merge != null) {
      proto.setMergeState(
          kvproto.raft_serverpb.MergeState.newBuilder()
              .setTarget(RegionCodec.toProto(merge.target()))
              .setMinIndex(merge.minIndex())
              .setCommit(merge.commit()));
    }
    batch.put(
        ColumnFamily.RAFT, LocalKeys.regionState(state.region().id()), proto.build().toByteArray());
  }

  /// The Region's apply state; [ApplyState#NONE] if it has none.
  public static ApplyState applied(Reads reads, long region) {
    byte[] value = reads.get(ColumnFamily.RAFT, LocalKeys.applyState(region));
    return value == null ? ApplyState.NONE : ApplyState.decode(value);
  }

  /// The apply state that would survive a crash now.
  public static ApplyState appliedDurably(dev.cairn.engine.Engine engine, long region) {
    byte[] value = engine.getDurable(ColumnFamily.RAFT, LocalKeys.applyState(region));
    return value == null ? ApplyState.NONE : ApplyState.decode(value);
  }

  /// Stages the Region's apply state.
  public static void putApplied(WriteBatch batch, long region, ApplyState state) {
    batch.put(ColumnFamily.RAFT, LocalKeys.applyState(region), state.encode());
  }

  /// The last entry of the snapshot that the peer was restored from; [ApplyState#NONE] if there was
  /// none.
  public static ApplyState restoredAt(Reads reads, long region) {
    byte[] value = reads.get(ColumnFamily.RAFT, LocalKeys.restoredAt(region));
    return value == null ? ApplyState.NONE : ApplyState.decode(value);
  }

  /// Records that the Region's data is exactly that of a snapshot taken at `state`.
  public static void putRestored(WriteBatch batch, long region, ApplyState state) {
    putApplied(batch, region, state);
    batch.put(ColumnFamily.RAFT, LocalKeys.restoredAt(region), state.encode());
  }

  /// Deletes the Region's apply state, snapshot position and measurement, when its data is deleted.
  public static void deleteApplied(WriteBatch batch, long region) {
    batch.delete(ColumnFamily.RAFT, LocalKeys.applyState(region));
    batch.delete(ColumnFamily.RAFT, LocalKeys.restoredAt(region));
    batch.delete(ColumnFamily.RAFT, LocalKeys.measurement(region));
  }

  /// Deletes all metadata of the Region.
  public static void deletePeer(WriteBatch batch, long region) {
    batch.delete(ColumnFamily.RAFT, LocalKeys.regionState(region));
    deleteApplied(batch, region);
  }

  private static LocalPeerState decode(byte[] key, byte[] value) {
    try {
      var proto = RegionLocalState.parseFrom(value);
      var phase =
          switch (proto.getState()) {
            case Normal -> LocalPeerState.Phase.NORMAL;
            case Applying -> LocalPeerState.Phase.APPLYING;
            case Tombstone -> LocalPeerState.Phase.TOMBSTONE;
            case Merging -> LocalPeerState.Phase.MERGING;
            case Unavailable, UNRECOGNIZED ->
                throw new CairnException(
                    ErrorCode.DATA_VERSION_UNKNOWN,
                    "region "
                        + proto.getRegion().getId()
                        + " has unsupported peer state "
                        + proto.getState());
          };
      if (proto.getRemovedRecordsCount() == 0) {
        throw new IllegalArgumentException("the peer id is missing");
      }
      return new LocalPeerState(
          phase,
          RegionCodec.fromProto(proto.getRegion()),
          proto.getRemovedRecords(0).getId(),
          proto.hasMergeState() ? fromProto(proto.getMergeState()) : null,
          RegionCodec.convertMergedSources(proto.getMergedRecordsList()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw corruptValue(key, e);
    }
  }

  private static MergeState fromProto(kvproto.raft_serverpb.MergeState proto) {
    return new MergeState(
        RegionCodec.fromProto(proto.getTarget()), proto.getMinIndex(), proto.getCommit());
  }

  static CairnException corruptValue(byte[] key, Exception cause) {
    return new CairnException(
        ErrorCode.FILE_CORRUPT,
        "corrupt store metadata: the value of local key "
            + Printable.of(key)
            + " cannot be parsed: "
            + cause.getMessage(),
        cause);
  }
}
