package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.KeyError;

/// Rolls back the client's own transaction on the given keys.
public final class BatchRollback implements Command<BatchRollbackResponse> {
  private final long startTs;
  private final SequencedSet<Key> keys;

  public BatchRollback(BatchRollbackRequest request) {
    this.startTs = request.getStartVersion();
    this.keys = Wire.stored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public BatchRollbackResponse run(Workspace work) {
    var rollingBack = new RollingBack(work, startTs);
    for (Key key : keys) {
      if (rollingBack.rollBack(key, 0, false)
          instanceof RollingBack.Outcome.Committed(var version)) {
        work.changeNothing();
        return refused(KeyErrors.committed(key, startTs, version));
      }
    }
    return BatchRollbackResponse.getDefaultInstance();
  }

  @Override
  public BatchRollbackResponse refused(KeyError error) {
    return BatchRollbackResponse.newBuilder().setError(error).build();
  }
}
