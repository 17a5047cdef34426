package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.List;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.KeyError;

/// Rolls back an expired transaction on its primary key, or reports that it committed.
public final class Cleanup implements Command<CleanupResponse> {
  private final CleanupRequest request;
  private final Key key;

  public Cleanup(CleanupRequest request) {
    this.request = request;
    this.key = Wire.stored(request.getKey());
  }

  @Override
  public List<Key> keys() {
    return List.of(key);
  }

  @Override
  public long maxTs() {
    return request.getStartVersion();
  }

  @Override
  public CleanupResponse run(Workspace work) {
    // Keeps async commits from choosing this rollback record's ts as their commit ts.
    work.memory().raise(request.getStartVersion());
    var late = work.lock(key);
    if (late != null
        && late.startTs() == request.getStartVersion()
        && Fate.precedes(late, work.versions(), key)) {
      work.removeLock(key);
      return Fate.of(work.versions(), key, late.startTs()) instanceof Fate.Committed(var version)
          ? CleanupResponse.newBuilder().setCommitVersion(version.commitTs()).build()
          : CleanupResponse.getDefaultInstance();
    }
    var rollingBack = new RollingBack(work, request.getStartVersion());
    var answer = CleanupResponse.newBuilder();
    return switch (rollingBack.rollBack(key, request.getCurrentTs(), true)) {
      case RollingBack.Outcome.Done() -> answer.build();
      case RollingBack.Outcome.Committed(var version) ->
          answer.setCommitVersion(version.commitTs()).build();
      case RollingBack.Outcome.Alive(var lock) -> refused(KeyErrors.locked(key, lock));
    };
  }

  @Override
  public CleanupResponse refused(KeyError error) {
    return CleanupResponse.newBuilder().setError(error).build();
  }
}
