package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.util.Set;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.FlushResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PrewriteRequest;

/// Prewrites one batch of a pipelined transaction, which is too large for its client to buffer. The
/// client reads flushed keys with `KvBufferBatchGet` and commits as usual.
///
/// Batches have generations from 1. For each key the highest generation wins, in any arrival order.
public final class Flush implements Command<FlushResponse> {
  /// The final key count is unknown, so resolvers must resolve whole Regions.
  private static final long SIZE_UNKNOWN = -1;

  private final long generation;
  private final Prewrite prewrite;

  public Flush(FlushRequest request) {
    this.generation = request.getGeneration();
    this.prewrite =
        new Prewrite(
            PrewriteRequest.newBuilder()
                .setContext(request.getContext())
                .addAllMutations(request.getMutationsList())
                .setPrimaryLock(request.getPrimaryKey())
                .setStartVersion(request.getStartTs())
                .setLockTtl(request.getLockTtl())
                .setTxnSize(SIZE_UNKNOWN)
                // Readers can push min_commit_ts only if it is set.
                .setMinCommitTs(Timestamps.max(request.getMinCommitTs(), request.getStartTs() + 1))
                .setAssertionLevel(request.getAssertionLevel())
                .build(),
            generation);
  }

  @Override
  public Set<Key> keys() {
    return prewrite.keys();
  }

  @Override
  public boolean writesValues() {
    return prewrite.writesValues();
  }

  @Override
  public long maxTs() {
    return prewrite.maxTs();
  }

  @Override
  public FlushResponse run(MvccTxn txn) {
    return generation == 0
        ? errorResponse(KeyErrors.abort("flush generation must be at least 1"))
        : FlushResponse.newBuilder().addAllErrors(prewrite.run(txn).getErrorsList()).build();
  }

  @Override
  public FlushResponse errorResponse(KeyError error) {
    return FlushResponse.newBuilder().addErrors(error).build();
  }
}
