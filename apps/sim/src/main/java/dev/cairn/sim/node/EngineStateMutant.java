package dev.cairn.sim.node;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.HashSet;
import java.util.Set;

/// Implements [Mutant#TOMBSTONE_FORGOTTEN] and [Mutant#MERGE_WITHOUT_TAIL] by altering the engine
/// after the store's writes.
///
/// Used by one fiber at a time.
final class EngineStateMutant {
  private final MemoryEngine memory;
  private final Set<Long> merged = new HashSet<>();

  EngineStateMutant(MemoryEngine memory) {
    this.memory = memory;
  }

  void afterWrite(Mutant mutant) {
    if (mutant != Mutant.TOMBSTONE_FORGOTTEN && mutant != Mutant.MERGE_WITHOUT_TAIL) {
      return;
    }
    for (var state : LocalStateStorage.allPeers(memory)) {
      if (state.phase() != LocalPeerState.Phase.TOMBSTONE) {
        continue;
      }
      if (mutant == Mutant.TOMBSTONE_FORGOTTEN) {
        deleteTombstone(state.region().id());
      } else if (state.merge() != null && merged.add(state.region().id())) {
        deleteLastKey(state);
      }
    }
  }

  private void deleteTombstone(long region) {
    try (var batch = memory.batch()) {
      LocalStateStorage.deletePeer(batch, region);
      memory.write(batch);
    }
  }

  private void deleteLastKey(LocalPeerState source) {
    try (var cursor =
            memory.cursor(ColumnFamily.DEFAULT, DataKeys.encode(source.region().range()));
        var batch = memory.batch()) {
      if (cursor.seekToLast()) {
        batch.delete(ColumnFamily.DEFAULT, cursor.key());
        memory.write(batch);
      }
    }
  }
}
