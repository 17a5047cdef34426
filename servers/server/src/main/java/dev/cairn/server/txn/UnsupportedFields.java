package dev.cairn.server.txn;

import com.google.protobuf.MessageLite;
import java.util.List;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.AssertionLevel;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitRole;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockWakeUpMode;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnInfo;
import org.jspecify.annotations.Nullable;

/// Refuses the fields and enum values of transactional writes that would change their meaning and
/// that Cairn does not implement. The test resource `request-fields.tsv` classifies all fields.
final class UnsupportedFields {
  private static final String TXN_FILE =
      "file-based transactions (is_txn_file, txn_file_chunks) are not supported";

  private UnsupportedFields() {}

  /// Returns an error message, or null if the request is supported.
  static @Nullable String check(MessageLite request) {
    return switch (request) {
      case PrewriteRequest prewrite -> checkPrewrite(prewrite);
      case CommitRequest commit ->
          commit.getCommitRole() == CommitRole.UNRECOGNIZED
              ? "unknown commit_role " + commit.getCommitRoleValue()
              : checkTxnFile(commit.getIsTxnFile());
      case PessimisticLockRequest lock -> checkLock(lock);
      case FlushRequest flush ->
          checkAssertions(flush.getAssertionLevelValue(), flush.getMutationsList());
      case BatchRollbackRequest rollback -> checkTxnFile(rollback.getIsTxnFile());
      case CheckTxnStatusRequest status -> checkTxnFile(status.getIsTxnFile());
      case TxnHeartBeatRequest heartBeat -> checkTxnFile(heartBeat.getIsTxnFile());
      case ResolveLockRequest resolve ->
          checkTxnFile(
              resolve.getIsTxnFile()
                  || resolve.getTxnInfosList().stream().anyMatch(TxnInfo::getIsTxnFile));
      default -> null;
    };
  }

  private static @Nullable String checkTxnFile(boolean isTxnFile) {
    return isTxnFile ? TXN_FILE : null;
  }

  private static @Nullable String checkPrewrite(PrewriteRequest request) {
    if (request.getTxnFileChunksCount() > 0) {
      return TXN_FILE;
    }
    for (int i = 0; i < request.getPessimisticActionsCount(); i++) {
      if (request.getPessimisticActions(i) == PessimisticAction.UNRECOGNIZED) {
        return "unknown value " + request.getPessimisticActionsValue(i) + " in pessimistic_actions";
      }
    }
    return checkAssertions(request.getAssertionLevelValue(), request.getMutationsList());
  }

  private static @Nullable String checkLock(PessimisticLockRequest request) {
    if (request.getForce()) {
      return "force is not supported; use wake_up_mode WakeUpModeForceLock";
    }
    if (request.getWakeUpMode() == PessimisticLockWakeUpMode.UNRECOGNIZED) {
      return "unknown wake_up_mode " + request.getWakeUpModeValue();
    }
    for (var mutation : request.getMutationsList()) {
      var op = mutation.getOp();
      // Put is the value of an unset op.
      if (op != Op.PessimisticLock && op != Op.SharedPessimisticLock && op != Op.Put) {
        return "unsupported mutation type "
            + (op == Op.UNRECOGNIZED ? Integer.toString(mutation.getOpValue()) : op.name())
            + " in a pessimistic lock request";
      }
    }
    return checkAssertions(AssertionLevel.Off_VALUE, request.getMutationsList());
  }

  private static @Nullable String checkAssertions(int level, List<Mutation> mutations) {
    if (AssertionLevel.forNumber(level) == null) {
      return "unknown assertion_level " + level;
    }
    for (var mutation : mutations) {
      if (mutation.getAssertion() == Assertion.UNRECOGNIZED) {
        return "unknown assertion " + mutation.getAssertionValue();
      }
    }
    return null;
  }
}
