package dev.cairn.sim.node;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.HashSet;
import java.util.Set;

/// Implements [Mutation#TOMBSTONE_FORGOTTEN] and [Mutation#MERGE_WITHOUT_TAIL] by altering the
/// engine after the store's writes.
///
/// Used by one fiber at a time.
final class Meddling {
  private final MemoryEngine memory;
  private final Set<Long> merged = new HashSet<>();

  Meddling(MemoryEngine memory) {
    this.memory = memory;
  }

  void wrote(Mutation mutation) {
    if (mutation != Mutation.TOMBSTONE_FORGOTTEN && mutation != Mutation.MERGE_WITHOUT_TAIL) {
      return;
    }
    for (var state : LocalStateStorage.allPeers(memory)) {
      if (state.phase() != LocalPeerState.Phase.TOMBSTONE) {
        continue;
      }
      if (mutation == Mutation.TOMBSTONE_FORGOTTEN) {
        forget(state.region().id());
      } else if (state.merge() != null && merged.add(state.region().id())) {
        loseLast(state);
      }
    }
  }

  private void forget(long region) {
    try (var batch = memory.batch()) {
      LocalStateStorage.deletePeer(batch, region);
      memory.write(batch);
    }
  }

  private void loseLast(LocalPeerState source) {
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
