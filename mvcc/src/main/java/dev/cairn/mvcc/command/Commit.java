package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.KeyError;

/// Commits prewritten keys, making them visible from the commit ts on. Committing the primary key
/// commits the transaction.
public final class Commit implements Command<CommitResponse> {
  private final CommitRequest request;
  private final SequencedSet<Key> keys;

  public Commit(CommitRequest request) {
    this.request = request;
    this.keys = Wire.stored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public CommitResponse run(Workspace work) {
    long commitTs = request.getCommitVersion();
    var committing = new Committing(work, request.getStartVersion(), commitTs);
    for (Key key : keys) {
      var error = committing.commit(key);
      if (error != null) {
        work.changeNothing();
        return refused(error);
      }
    }
    return CommitResponse.newBuilder().setCommitVersion(commitTs).build();
  }

  @Override
  public CommitResponse refused(KeyError error) {
    return CommitResponse.newBuilder().setError(error).build();
  }
}
