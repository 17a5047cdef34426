package dev.cairn.store.lifecycle;

import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;

/// Writes the initial state of a peer whose data is already on this store, as after a split.
///
/// The Region state and applied index go into the same batch as the split, so a crash leaves both
/// or neither. The Raft log starts after that index, as if a snapshot had been installed.
public final class InitialPeerState {
  private InitialPeerState() {}

  /// Adds the state of a new Region's peer to the batch.
  public static void stage(WriteBatch batch, LocalPeerState state) {
    LocalStateStorage.putPeer(batch, state);
    LocalStateStorage.putRestored(batch, state.region().id(), ApplyState.INITIAL);
  }

  /// Durably starts the Regions' logs after `applied`. The vote of an uninitialized peer of the
  /// same Region is kept.
  public static void initLogs(RaftLog log, List<Long> regions, ApplyState applied) {
    var batch = log.batch();
    for (long region : regions) {
      var stored = log.hardState(region);
      var state =
          stored.term() < applied.term()
              ? new HardStateRecord(applied.term(), 0, applied.index())
              : new HardStateRecord(
                  stored.term(), stored.vote(), Math.max(stored.commit(), applied.index()));
      batch.truncate(region, applied.index(), applied.term());
      batch.hardState(region, state);
    }
    if (!batch.isEmpty()) {
      log.write(batch);
    }
  }

  public static void initLog(RaftLog log, long region, ApplyState applied) {
    initLogs(log, List.of(region), applied);
  }
}
