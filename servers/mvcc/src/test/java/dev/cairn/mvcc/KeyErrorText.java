package dev.cairn.mvcc;

import com.google.protobuf.ByteString;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;

/// Describes key errors briefly, for assertions.
final class KeyErrorText {
  private KeyErrorText() {}

  static String of(KeyError error) {
    if (error.hasLocked()) {
      return locked(error.getLocked());
    }
    if (error.hasConflict()) {
      var conflict = error.getConflict();
      return "%s conflict with %d@%d"
          .formatted(
              conflict.getReason(), conflict.getConflictTs(), conflict.getConflictCommitTs());
    }
    if (error.hasAlreadyExist()) {
      return text(error.getAlreadyExist().getKey()) + " exists";
    }
    if (error.hasCommitTsExpired()) {
      return "not before " + error.getCommitTsExpired().getMinCommitTs();
    }
    if (error.hasTxnLockNotFound()) {
      return "no lock on " + text(error.getTxnLockNotFound().getKey());
    }
    if (error.hasTxnNotFound()) {
      return "nothing known of " + error.getTxnNotFound().getStartTs();
    }
    if (error.hasAssertionFailed()) {
      var failed = error.getAssertionFailed();
      return "not %s: %d@%d"
          .formatted(
              failed.getAssertion(), failed.getExistingStartTs(), failed.getExistingCommitTs());
    }
    if (error.hasPrimaryMismatch()) {
      return "primary is " + text(error.getPrimaryMismatch().getLockInfo().getPrimaryLock());
    }
    if (error.hasSharedLockLost()) {
      return "shared lock lost on " + text(error.getSharedLockLost().getKey());
    }
    if (error.hasDeadlock()) {
      var cycle = new StringBuilder("deadlock");
      error
          .getDeadlock()
          .getWaitChainList()
          .forEach(edge -> cycle.append(" %d→%d".formatted(edge.getTxn(), edge.getWaitForTxn())));
      return cycle.toString();
    }
    return error.getAbort().replaceAll("Txn\\(Mvcc\\((\\w+).*", "$1");
  }

  static String locked(LockInfo lock) {
    return lock.getSharedLockInfosCount() == 0
        ? "locked by " + lock.getLockVersion()
        : "shared by "
            + lock.getSharedLockInfosList().stream().map(LockInfo::getLockVersion).toList();
  }

  static String text(ByteString bytes) {
    return bytes.toStringUtf8();
  }
}
