package dev.cairn.store.lifecycle;

import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import java.util.List;

/// Writes the initial state of a peer whose data is already on this store, as after a split.
///
/// The Region state and applied index go into the same batch as the split, so a crash leaves both
/// or neither. The Raft log starts after that index, as if a snapshot had been installed.
public final class Birth {
  private Birth() {}

  /// Adds the state of a new Region's peer to the batch.
  public static void stage(WriteBatch batch, PeerState state) {
    LocalStates.putPeer(batch, state);
    LocalStates.putRestored(batch, state.region().id(), ApplyState.INITIAL);
  }

  /// Durably starts the Regions' logs after `applied`. The vote of an uninitialized peer of the
  /// same Region is kept.
  public static void beginLogs(RaftLog log, List<Long> regions, ApplyState applied) {
    var batch = log.batch();
    for (long region : regions) {
      var known = log.hardState(region);
      var state =
          known.term() < applied.term()
              ? new HardStateRecord(applied.term(), 0, applied.index())
              : new HardStateRecord(
                  known.term(), known.vote(), Math.max(known.commit(), applied.index()));
      batch.truncate(region, applied.index(), applied.term());
      batch.hardState(region, state);
    }
    if (!batch.isEmpty()) {
      log.write(batch);
    }
  }

  public static void beginLog(RaftLog log, long region, ApplyState applied) {
    beginLogs(log, List.of(region), applied);
  }
}
