package dev.cairn.server.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.server.handler.Rpc;
import kvproto.cairnpb.FunctionResult;
import kvproto.coprocessor.Response;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawCoprocessorResponse;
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
      case RawCoprocessorResponse call -> ofFunction(call.getData());
      case RawChecksumResponse checksum -> checksum.getTotalBytes() / READ_BYTES_PER_UNIT;
      default -> response.getSerializedSize() / READ_BYTES_PER_UNIT;
    };
  }

  private static double ofFunction(ByteString result) {
    try {
      var costs = FunctionResult.parseFrom(result);
      return costs.getCpuNanos() / QUERY_NANOS_PER_UNIT
          + costs.getReadBytes() / READ_BYTES_PER_UNIT
          + costs.getWrittenBytes() / WRITTEN_BYTES_PER_UNIT;
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.BUG, "a function's response holds no FunctionResult", e);
    }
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
