package dev.cairn.store.lifecycle;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Opens the stored peers at startup, and finishes destructions that a crash interrupted.

public final class PeerLoader {
  private PeerLoader() {}

  /// Unflushed splits must have been replayed, and interrupted snapshots installed.
  public static void loadAll(Engine engine, RaftLog log, PeerRegistry registry) {
    checkNoStateIsLost(engine, log);
    for (var state : LocalStateStorage.allPeers(engine)) {
      switch (state.phase()) {
        case NORMAL, MERGING -> registry.openInitialized(state);
        case APPLYING -> throw new IllegalStateException("snapshot not recovered: " + state);
        case TOMBSTONE -> cleanUp(engine, log, state);
      }
    }
  }

  /// The Regions whose log is started although the engine has no state for them. The log of an
  /// uninitialized peer is not started: it has only a hard state.
  public static SortedSet<Long> logsWithoutState(Engine engine, RaftLog log) {
    return log.groups().stream()
        .filter(region -> log.lastIndex(region) > 0)
        .filter(region -> LocalStateStorage.peer(engine, region).isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// A message would create an uninitialized peer in place of one that has acknowledged entries. A
  /// log without entries may be left from an interrupted [Bootstrap].
  static void checkNoStateIsLost(Engine engine, RaftLog log) {
    for (long region : logsWithoutState(engine, log)) {
      if (log.lastIndex(region) > ApplyState.INITIAL.index()) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            "the engine has lost region %d: its Raft log ends at %d, but it has no state and no split creates it"
                .formatted(region, log.lastIndex(region)));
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
