package dev.cairn.sim.node;

import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.lifecycle.PeerLoader;

/// Deletes the logs of the Regions whose split a crash has undone: [Mutant#SPLIT_NOT_REPLAYED].
final class DroppedLogMutant {
  private DroppedLogMutant() {}

  static void beforeStart(Engine engine, RaftLog log) {
    var batch = log.batch();
    PeerLoader.logsWithoutState(engine, log).forEach(batch::delete);
    if (!batch.isEmpty()) {
      log.write(batch);
    }
  }
}
