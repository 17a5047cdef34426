package dev.cairn.server.feature.clients;

import com.google.common.collect.Iterables;
import com.google.protobuf.Message;
import dev.cairn.mvcc.command.KeyErrors;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.FlushResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.WriteConflict;

/// The transactions that an administrator has lately tried to abort. Their owners learn the cause,
/// in an error that clients do not retry.
///
/// Only an error that already reports a lost lock or a rollback is replaced, so this changes no
/// outcome. Thread-safe.
final class AbortedTransactions {
  private static final int KEPT_MAX = 1024;

  /// Start timestamps, the latest last. Never changed once it is published.
  private volatile Set<Long> aborted = Set.of();

  synchronized void add(long startTs) {
    var next = new LinkedHashSet<Long>();
    Iterables.addAll(next, Iterables.skip(aborted, aborted.size() < KEPT_MAX ? 0 : 1));
    next.add(startTs);
    aborted = next;
  }

  /// The response to send instead of `response`, of the same type.
  Message explain(Message request, Message response) {
    if (aborted.isEmpty()) {
      return response;
    }
    return switch (response) {
      case PrewriteResponse done
          when request instanceof PrewriteRequest prewrite
              && isAborted(prewrite.getStartVersion(), done.getErrorsList()) ->
          done.toBuilder().clearErrors().addErrors(error(prewrite.getStartVersion())).build();
      case PessimisticLockResponse done
          when request instanceof PessimisticLockRequest lock
              && isAborted(lock.getStartVersion(), done.getErrorsList()) ->
          done.toBuilder().clearErrors().addErrors(error(lock.getStartVersion())).build();
      case FlushResponse done
          when request instanceof FlushRequest flush
              && isAborted(flush.getStartTs(), done.getErrorsList()) ->
          done.toBuilder().clearErrors().addErrors(error(flush.getStartTs())).build();
      case CommitResponse done
          when request instanceof CommitRequest commit
              && isAborted(commit.getStartVersion(), List.of(done.getError())) ->
          done.toBuilder().setError(error(commit.getStartVersion())).build();
      default -> response;
    };
  }

  private boolean isAborted(long startTs, List<KeyError> errors) {
    return !errors.isEmpty()
        && aborted.contains(startTs)
        && errors.stream().anyMatch(AbortedTransactions::reportsRollback);
  }

  private static boolean reportsRollback(KeyError error) {
    return error.hasTxnLockNotFound()
        || error.getConflict().getReason() == WriteConflict.Reason.SelfRolledBack
        || KeyErrors.isLostPessimisticLock(error);
  }

  private static KeyError error(long startTs) {
    return KeyErrors.abort(
        "transaction " + Long.toUnsignedString(startTs) + " was aborted by an administrator");
  }
}
