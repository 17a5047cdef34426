package dev.cairn.server.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.full.BackupListener;
import dev.cairn.backup.full.RangeOutcome;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.server.error.ErrorMapper;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import kvproto.backup.BackupResponse;
import kvproto.backup.CairnSegment;
import kvproto.backup.ClusterIDError;
import kvproto.backup.Error;
import kvproto.backup.File;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.KeyError;

/// Sends the results of a backup job to `cairn backup full`. Their number is bounded by the store's
/// Regions and the duration of the job, and they are small, so it applies no flow control.
final class BackupResponder implements BackupListener {
  private final StreamObserver<BackupResponse> out;
  private final long backupTs;
  private final RawFormat format;
  private final boolean acceptsDamage;

  /// @param acceptsDamage false for a caller that would take an incomplete segment for a complete
  ///   one
  BackupResponder(
      StreamObserver<BackupResponse> out, long backupTs, RawFormat format, boolean acceptsDamage) {
    this.out = out;
    this.backupTs = backupTs;
    this.format = format;
    this.acceptsDamage = acceptsDamage;
  }

  static APIVersion apiVersion(RawFormat format) {
    return switch (format) {
      case V1 -> APIVersion.V1;
      case V1TTL -> APIVersion.V1TTL;
      case V2 -> APIVersion.V2;
    };
  }

  static BackupResponse clusterMismatch(long current, long requested) {
    var error =
        Error.newBuilder()
            .setMsg(
                "the request is for cluster %s, but this store belongs to cluster %s"
                    .formatted(Long.toUnsignedString(requested), Long.toUnsignedString(current)))
            .setClusterIdError(
                ClusterIDError.newBuilder().setCurrent(current).setRequest(requested));
    return BackupResponse.newBuilder().setError(error).build();
  }

  @Override
  public void onOutcome(RangeOutcome outcome) {
    var response =
        switch (outcome) {
          case RangeOutcome.Done(var segment) -> done(segment);
          case RangeOutcome.Exported _ ->
              throw new IllegalStateException("files of BR in a backup of Cairn");
          case RangeOutcome.Locked(var range, var locks) -> locked(range, locks);
          case RangeOutcome.Unavailable(var range, var error) ->
              response(range)
                  .setError(
                      Error.newBuilder()
                          .setMsg(error.message())
                          .setRegionError(ErrorMapper.regionError(error)));
          case RangeOutcome.Failed(var message, _) -> failure(message);
        };
    out.onNext(response.setApiVersion(apiVersion(format)).build());
  }

  private static BackupResponse.Builder failure(String message) {
    return BackupResponse.newBuilder().setError(Error.newBuilder().setMsg(message));
  }

  private BackupResponse.Builder done(Segment segment) {
    if (!acceptsDamage && !segment.damagedKeys().isEmpty()) {
      return failure(
          "cannot back up " + DamagedKeys.describe(segment.damagedKeys()) + RecordException.ADVICE);
    }
    var response =
        response(segment.range())
            .setCairnSegment(
                CairnSegment.newBuilder()
                    .setEpochVersion(segment.position().version())
                    .setAppliedIndex(segment.position().index())
                    .setRawPairs(segment.rawPairs()));
    for (var key : segment.damagedKeys()) {
      response.getCairnSegmentBuilder().addDamagedKeys(ByteString.copyFrom(key.bytes()));
    }
    for (var file : segment.files()) {
      response.addFiles(
          File.newBuilder()
              .setName(file.name())
              .setStartKey(response.getStartKey())
              .setEndKey(response.getEndKey())
              .setEndVersion(backupTs)
              .setTotalKvs(file.records())
              .setTotalBytes(file.dataBytes())
              .setSize(file.size())
              .setCairnChecksum(file.checksum()));
    }
    return response;
  }

  private BackupResponse.Builder locked(KeyRange range, Map<Key, Lock> locks) {
    var response = response(range);
    // The secondary keys of an async commit are read from the primary lock again.
    locks.forEach((key, lock) ->
        response.addCairnLocks(
            TxnProtoConverter.lockInfo(key, lock).toBuilder().clearSecondaries()));
    return response.setError(
        Error.newBuilder()
            .setMsg("key is locked")
            .setKvError(KeyError.newBuilder().setLocked(response.getCairnLocks(0))));
  }

  static BackupResponse.Builder response(KeyRange range) {
    return BackupResponse.newBuilder()
        .setStartKey(ByteString.copyFrom(range.start().bytes()))
        .setEndKey(ByteString.copyFrom(range.end().bytes()));
  }

  @Override
  public void onProgress(long bytes) {
    out.onNext(BackupResponse.newBuilder().setCairnReadBytes(bytes).build());
  }

  @Override
  public void onFinished() {
    out.onCompleted();
  }
}
