package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.CallDeadline;
import java.util.List;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;

/// A way to commit a transaction. [ProtocolSelector] chooses one.
///
/// | keys | protocol | commit point |
/// |---|---|---|
/// | all in one Region | [OnePhaseCommit] | the prewrite is applied |
/// | few | [AsyncCommit] | all locks are written |
/// | many | [TwoPhaseCommit] | the primary key is committed, at a timestamp from PD |
sealed interface CommitProtocol permits OnePhaseCommit, AsyncCommit, TwoPhaseCommit {
  /// Whether a prewrite may commit the transaction, at a timestamp that the stores choose.
  boolean commitsAtPrewrite();

  /// Makes a prewrite of `keys` ask for this protocol.
  default void configure(PrewriteRequest.Builder request, List<ByteString> keys) {}

  /// The lowest commit ts that a successful prewrite allows; 0 if the store requires 2PC.
  default long storeTs(PrewriteResponse response) {
    return response.getMinCommitTs();
  }

  /// Receives the responses to prewrites of all keys while the caller wakes up. Must not block.
  default void onInlineResponses(List<PrewriteResponse> responses) {}

  /// Ends the commit after all keys are prewritten.
  ///
  /// @param storeTs the highest [#storeTs] of the prewrites
  CommitOutcome finish(CommitTracker tracker, long storeTs, CallDeadline deadline);
}
