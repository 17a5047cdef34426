package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.CallDeadline;
import java.util.List;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;

/// 1PC: one prewrite has all keys, and the store commits them without writing locks.
final class OnePhaseCommit implements CommitProtocol {
  @Override
  public boolean commitsAtPrewrite() {
    return true;
  }

  @Override
  public void configure(PrewriteRequest.Builder request, List<ByteString> keys) {
    request.setTryOnePc(true);
  }

  @Override
  public long storeTs(PrewriteResponse response) {
    return response.getOnePcCommitTs();
  }

  @Override
  public CommitOutcome finish(CommitTracker tracker, long storeTs, CallDeadline deadline) {
    return tracker.endCommitted(storeTs);
  }
}
