package dev.cairn.sim.node;

import dev.cairn.engine.Reads;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.store.Store;
import dev.cairn.store.region.LocalStateStorage;

/// Injects the run's [Mutant] into the parts of a simulated store.
final class StoreMutants {
  private StoreMutants() {}

  /// The Raft log with which the store starts.
  static RaftLog wrapLog(Mutant mutant, RaftLog log, SimEngine engine, MemoryEngine memory) {
    if (mutant == Mutant.SPLIT_NOT_REPLAYED) {
      DroppedLogMutant.beforeStart(engine, log);
    }
    return switch (mutant) {
      case VOTE_NOT_PERSISTED -> new LostVoteMutant(log);
      case EPOCH_NOT_CHECKED -> new UncheckedEpochMutant(log, memory);
      default -> log;
    };
  }

  /// The KV interface through which the store serves requests.
  static ReplicatedKv wrapKv(Mutant mutant, Store store, SimProcess process, RaftTimers timers) {
    return switch (mutant) {
      case CONFIRM_BEFORE_READ, SAFE_POINT_IGNORED, UNDETERMINED_AS_STALE ->
          new SkippedCheckMutant(store, mutant);
      case ACK_BEFORE_QUORUM -> new EarlyAckMutant(store);
      case STALE_READ_AFTER_TRANSFER ->
          new StaleLeaseMutant(store, process.env().clock(), timers.lease().toNanos());
      default -> store;
    };
  }

  /// Gives the crashed engine the applied indexes from before the crash:
  /// [Mutant#APPLIED_AHEAD_OF_DATA].
  static void advanceAppliedIndexes(MemoryEngine memory, Reads newest) {
    try (var batch = memory.batch()) {
      for (var state : LocalStateStorage.allPeers(newest)) {
        long region = state.region().id();
        if (LocalStateStorage.peer(memory, region).isPresent()) {
          LocalStateStorage.putApplied(batch, region, LocalStateStorage.applied(newest, region));
        }
      }
      memory.write(batch);
    }
    memory.flush();
  }
}
