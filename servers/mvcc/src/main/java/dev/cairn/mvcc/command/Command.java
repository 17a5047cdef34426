package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.concurrency.WaiterManager;
import java.util.Collection;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// A transactional request that may change locks or versions.
///
/// @param <R> the response type
public interface Command<R> {
  /// The keys to latch: all that it reads or writes, without duplicates.
  Collection<Key> keys();

  /// Reads, buffers its changes and returns the response, which is discarded if the write fails.
  /// Runs again after a lock wait.
  R run(MvccTxn txn);

  /// Builds a response that holds only `error`.
  R errorResponse(KeyError error);

  /// The highest timestamp by which it may raise max_ts or choose a commit_ts, 0 if none.
  default long maxTs() {
    return 0;
  }

  /// How long it may wait for a conflicting lock, in ms; 0 for no wait.
  default long waitTimeoutMillis() {
    return 0;
  }

  /// See [WaiterManager.Request#isLastWait].
  default boolean isLastWait() {
    return false;
  }

  /// See [WaiterManager.Request#canBeShed].
  default boolean canBeShed() {
    return false;
  }

  /// Its wait if its only key has this exclusive lock, or null if it would not wait.
  default WaiterManager.@Nullable Wait waitFor(LockInfo lock) {
    return null;
  }

  /// Whether the client is about to ask for the lock again after this response to a woken request.
  default boolean keepsTurn(R response) {
    return false;
  }

  /// The start ts of the transaction whose waits for these keys it cancels, or 0.
  default long cancelsWaitsOf() {
    return 0;
  }

  /// Whether it stores new values, which an almost full disk refuses. Every other command is needed
  /// to delete keys or to end transactions, although it writes locks and write records.
  default boolean writesValues() {
    return false;
  }

  /// Whether it may create a shared lock, which needs format level 2.
  default boolean createsSharedLock() {
    return false;
  }

  /// The start ts of the flashback it belongs to, or 0.
  default long flashback() {
    return 0;
  }

  /// Whether its write can be lost safely, so that the response need not wait for a quorum.
  default boolean canBePipelined() {
    return false;
  }

  /// Whether it derives a commit ts from max_ts, which a new leader must first sync with PD. It
  /// also runs if that fails.
  default boolean needsMaxTsSync() {
    return false;
  }
}
