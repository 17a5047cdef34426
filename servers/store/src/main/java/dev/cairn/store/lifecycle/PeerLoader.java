package dev.cairn.store.lifecycle;

import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;

/// Opens the stored peers at startup, and finishes destructions that a crash interrupted.

public final class PeerLoader {
  private PeerLoader() {}

  /// Interrupted snapshots must have been installed before.
  public static void loadAll(Engine engine, RaftLog log, PeerRegistry registry) {
    for (var state : LocalStateStorage.allPeers(engine)) {
      switch (state.phase()) {
        case NORMAL, MERGING -> registry.openInitialized(state);
        case APPLYING -> throw new IllegalStateException("snapshot not recovered: " + state);
        case TOMBSTONE -> cleanUp(engine, log, state);
      }
    }
  }

  private static void cleanUp(Engine engine, RaftLog log, LocalPeerState tombstone) {
    long region = tombstone.region().id();
    if (!LocalStateStorage.applied(engine, region).equals(ApplyState.NONE)) {
      PeerRemoval.remove(
          engine, List.of(new PeerRemoval.Target(tombstone.region(), tombstone.peerId(), true)));
    }
    // A hard state without entries may belong to a later, uninitialized peer that has voted.
    if (log.lastIndex(region) > 0) {
      var batch = log.batch();
      batch.delete(region);
      log.write(batch);
    }
  }
}
