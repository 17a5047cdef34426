package dev.cairn.sim.node;

import dev.cairn.engine.raftlog.ForwardingRaftLog;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.util.List;

/// Persists hard states without the vote: [Mutant#VOTE_NOT_PERSISTED].
final class LostVoteMutant extends ForwardingRaftLog {
  LostVoteMutant(RaftLog delegate) {
    super(delegate);
  }

  @Override
  public Batch batch() {
    return new VotelessBatch(super.batch());
  }

  @Override
  public void write(Batch batch) {
    super.write(((VotelessBatch) batch).delegate());
  }

  private record VotelessBatch(Batch delegate) implements Batch {
    @Override
    public void append(long group, List<LogEntry> entries) {
      delegate.append(group, entries);
    }

    @Override
    public void hardState(long group, HardStateRecord state) {
      delegate.hardState(group, new HardStateRecord(state.term(), 0, state.commit()));
    }

    @Override
    public void truncate(long group, long index, long term) {
      delegate.truncate(group, index, term);
    }

    @Override
    public void note(long group, byte[] note) {
      delegate.note(group, note);
    }

    @Override
    public void delete(long group) {
      delegate.delete(group);
    }

    @Override
    public boolean isEmpty() {
      return delegate.isEmpty();
    }

    @Override
    public long sizeBytes() {
      return delegate.sizeBytes();
    }
  }
}
