package dev.cairn.server.feature.coprocessor;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.mvcc.KeyspacePrefix;
import dev.cairn.coprocessor.mvcc.MvccSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.server.error.ErrorMapper;
import java.util.concurrent.TimeUnit;
import kvproto.coprocessor.Response;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.ExecDetailsV2;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.ScanDetailV2;
import kvproto.kvrpcpb.TimeDetail;
import kvproto.kvrpcpb.TimeDetailV2;

/// Builds the responses to Coprocessor requests. TiDB matches some of their texts.
final class CoprocessorResponses {
  private CoprocessorResponses() {}

  /// @param bucketsVersion makes TiDB reload the Region's buckets if its own are older
  static Response result(Task.Result result, KeyspacePrefix keyspace, long bucketsVersion) {
    var response =
        Response.newBuilder().setData(result.data()).setLatestBucketsVersion(bucketsVersion);

    var scanned = result.scanned();
    if (scanned != null) {
      var range = keyspace.add(scanned);
      response
          .getRangeBuilder()
          .setStart(ByteString.copyFrom(range.start().bytes()))
          .setEnd(ByteString.copyFrom(range.end().bytes()));
    }
    return response.build();
  }

  /// What EXPLAIN ANALYZE and the slow query log show, and `tidb_max_keys_read` counts.
  static ExecDetailsV2 details(MvccSource source, long waitNanos, long processNanos) {
    return ExecDetailsV2.newBuilder()
        .setScanDetailV2(
            ScanDetailV2.newBuilder()
                .setProcessedVersions(source.pairsRead())
                .setProcessedVersionsSize(source.bytesRead()))
        .setTimeDetail(
            TimeDetail.newBuilder()
                .setWaitWallTimeMs(TimeUnit.NANOSECONDS.toMillis(waitNanos))
                .setProcessWallTimeMs(TimeUnit.NANOSECONDS.toMillis(processNanos)))
        .setTimeDetailV2(
            TimeDetailV2.newBuilder()
                .setWaitWallTimeNs(waitNanos)
                .setProcessWallTimeNs(processNanos))
        .build();
  }

  static Response error(String message) {
    return Response.newBuilder().setOtherError(message).build();
  }

  /// TiDB reloads the Region and retries when it sees these words.
  static Response rangeOutside(Region region) {
    return error("Request range exceeds bound of Region " + region.id());
  }

  static Response keyError(KeyError error) {
    if (error.hasLocked()) {
      return Response.newBuilder().setLocked(error.getLocked()).build();
    }
    return error(
        error.hasConflict() ? "write conflict: " + error.getRetryable() : error.getAbort());
  }

  static Response regionError(Error error) {
    return Response.newBuilder().setRegionError(error).build();
  }

  static Response regionError(RegionError error) {
    return error instanceof RegionError.ReadHeld(_, var reason)
        ? keyError(ReplicaReadLockChecker.toKeyError(reason))
        : regionError(ErrorMapper.regionError(error));
  }
}
