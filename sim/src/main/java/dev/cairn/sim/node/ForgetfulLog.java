package dev.cairn.sim.node;

import dev.cairn.engine.raftlog.ForwardingRaftLog;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.util.List;

/// Persists hard states without the vote: [Mutation#VOTE_NOT_PERSISTED].
final class ForgetfulLog extends ForwardingRaftLog {
  ForgetfulLog(RaftLog whole) {
    super(whole);
  }

  @Override
  public Batch batch() {
    return new ForgetfulBatch(super.batch());
  }

  @Override
  public void write(Batch batch) {
    super.write(((ForgetfulBatch) batch).whole());
  }

  private record ForgetfulBatch(Batch whole) implements Batch {
    @Override
    public void append(long group, List<LogEntry> entries) {
      whole.append(group, entries);
    }

    @Override
    public void hardState(long group, HardStateRecord state) {
      whole.hardState(group, new HardStateRecord(state.term(), 0, state.commit()));
    }

    @Override
    public void truncate(long group, long index, long term) {
      whole.truncate(group, index, term);
    }

    @Override
    public void note(long group, byte[] note) {
      whole.note(group, note);
    }

    @Override
    public void delete(long group) {
      whole.delete(group);
    }

    @Override
    public boolean isEmpty() {
      return whole.isEmpty();
    }

    @Override
    public long sizeBytes() {
      return whole.sizeBytes();
    }
  }
}
