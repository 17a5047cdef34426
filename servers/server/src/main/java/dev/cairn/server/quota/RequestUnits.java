package dev.cairn.server.quota;

import com.google.protobuf.Message;
import dev.cairn.server.handler.Rpc;
import kvproto.coprocessor.Response;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// What requests cost, at the basic prices of TiDB's request units.
final class RequestUnits {
  private static final double READS_PER_UNIT = 8;
  private static final double READ_BYTES_PER_UNIT = 64 << 10;
  private static final double WRITTEN_BYTES_PER_UNIT = 1 << 10;
  private static final double QUERY_NANOS_PER_UNIT = 3_000_000;

  private RequestUnits() {}

  static double ofRequest(Rpc.Kind kind, Message request) {
    int bytes = request.getSerializedSize();
    return kind.isReadOnly()
        ? 1 / READS_PER_UNIT + bytes / READ_BYTES_PER_UNIT
        : 1 + bytes / WRITTEN_BYTES_PER_UNIT;
  }

  /// A query or a checksum reads more than it returns.
  static double ofResponse(Message response) {
    return switch (response) {
      case Response query -> {
        var details = query.getExecDetailsV2();
        yield details.getScanDetailV2().getProcessedVersionsSize() / READ_BYTES_PER_UNIT
            + details.getTimeDetailV2().getProcessWallTimeNs() / QUERY_NANOS_PER_UNIT;
      }
      case RawChecksumResponse checksum -> checksum.getTotalBytes() / READ_BYTES_PER_UNIT;
      default -> response.getSerializedSize() / READ_BYTES_PER_UNIT;
    };
  }

  /// Whether the response sends the client to another store or Region, which costs nothing.
  static boolean isRedirect(Message response) {
    var field = response.getDescriptorForType().findFieldByName("region_error");
    return field != null
        && response.getField(field) instanceof kvproto.errorpb.Error error
        && (error.hasNotLeader() || error.hasEpochNotMatch() || error.hasRegionNotFound());
  }

  /// Whether the request only ends or keeps a transaction's locks, which may block other tenants.
  static boolean settlesLocks(Message request) {
    return switch (request) {
      case CommitRequest _,
          BatchRollbackRequest _,
          PessimisticRollbackRequest _,
          CleanupRequest _,
          ResolveLockRequest _,
          TxnHeartBeatRequest _,
          CheckTxnStatusRequest _,
          CheckSecondaryLocksRequest _ ->
          true;
      default -> false;
    };
  }
}
