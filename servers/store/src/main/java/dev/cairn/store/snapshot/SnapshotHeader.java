package dev.cairn.store.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.List;
import kvproto.raft_serverpb.RaftSnapshotData;
import kvproto.raft_serverpb.SnapshotCFFile;
import kvproto.raft_serverpb.SnapshotMeta;

/// Describes a snapshot. It is sent before the files, as `raft_serverpb.RaftSnapshotData`.
///
/// @param region the Region as of the snapshot
/// @param absorbed the Regions merged into it, see [dev.cairn.store.region.LocalPeerState]
/// @param files in the order in which they are sent
/// @param gcSafePoints how far GC may have run on its data; any but `NONE` needs format level 2
public record SnapshotHeader(
    Region region, List<Long> absorbed, List<FileInfo> files, GcSafePoints gcSafePoints) {
  private static final ByteString GC_SAFE_POINTS = ByteString.copyFromUtf8("gc_safe_points");

  /// One SST file of a column family. Those of `raft` hold receipts, from format level 3.
  public record FileInfo(ColumnFamily family, long sizeBytes, int crc32c) {}

  public SnapshotHeader {
    absorbed = List.copyOf(absorbed);
    files = List.copyOf(files);
  }

  public byte[] encode() {
    var meta = SnapshotMeta.newBuilder();
    long size = 0;
    for (var file : files) {
      meta.addCfFiles(
          SnapshotCFFile.newBuilder()
              .setCf(file.family().familyName())
              .setSize(file.sizeBytes())
              .setChecksum(file.crc32c()));
      size += file.sizeBytes();
    }
    var data = RaftSnapshotData.newBuilder();
    if (!gcSafePoints.equals(GcSafePoints.NONE)) {
      data.setVersion(FormatLevel.LEVEL_2.number());
      data.addDataBuilder()
          .setKey(GC_SAFE_POINTS)
          .setValue(ByteString.copyFrom(gcSafePoints.encode()));
    }
    return data.addAllMergedRecords(
            absorbed.stream().map(RegionCodec::convertMergedSources).toList())
        .setRegion(RegionCodec.toProto(region))
        .setFileSize(size)
        .setMeta(meta)
        .build()
        .toByteArray();
  }

  /// Throws [CairnException] if the bytes are not a valid header.
  public static SnapshotHeader decode(byte[] bytes) {
    try {
      var proto = RaftSnapshotData.parseFrom(bytes);
      if (Long.compareUnsigned(proto.getVersion(), FormatLevel.SUPPORTED.number()) > 0) {
        throw new UnknownFormatException("snapshot of format level " + proto.getVersion());
      }
      var safePoints = GcSafePoints.NONE;
      for (var pair : proto.getDataList()) {
        if (pair.getKey().equals(GC_SAFE_POINTS)) {
          safePoints = GcSafePoints.decode(pair.getValue().toByteArray());
        }
      }
      var files = new ArrayList<FileInfo>();
      for (var file : proto.getMeta().getCfFilesList()) {
        var family =
            file.getCf().equals(ColumnFamily.RAFT.familyName())
                ? ColumnFamily.RAFT
                : ColumnFamily.ofData(file.getCf());
        if (family == null) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED, "snapshot file has unknown column family " + file.getCf());
        }
        files.add(new FileInfo(family, file.getSize(), file.getChecksum()));
      }
      return new SnapshotHeader(
          RegionCodec.fromProto(proto.getRegion()),
          RegionCodec.convertMergedSources(proto.getMergedRecordsList()),
          files,
          safePoints);
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot parse the snapshot header: " + e.getMessage(), e);
    }
  }
}
