package dev.cairn.store.split;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.StoredEntries;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.LogEntryCodec.Decoded;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.lifecycle.PeerLoader;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoreSafePoints;
import java.util.ArrayDeque;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats the splits that a crash has removed from the engine. Runs right after the engine and the
/// Raft log are opened, before anything else reads them.
///
/// A new Region's log is started only after its split was applied here. So a started log without a
/// Region state proves that the split entry with that Region id is committed, whatever commit index
/// is stored. The parent's entries are applied up to that one, and the Raft log is not changed.
/// Every batch includes its applied index, so the replay may itself be interrupted.
public final class SplitReplay {
  private static final Logger log = LoggerFactory.getLogger(SplitReplay.class);

  private static final long READ_BATCH_BYTES = 1L << 20;

  private final Engine engine;
  private final RaftLog raftLog;
  private final long store;
  private final StoreSafePoints safePoints;

  /// The Regions that have a log but no state yet.
  private final Set<Long> missing;

  /// The peers whose logs have yet to be searched. A new Region may have split again.
  private final ArrayDeque<LocalPeerState> candidates;

  private SplitReplay(Engine engine, RaftLog raftLog, long store, Set<Long> missing) {
    this.engine = engine;
    this.raftLog = raftLog;
    this.store = store;
    this.safePoints = new StoreSafePoints(engine);
    this.missing = missing;
    this.candidates = new ArrayDeque<>(LocalStateStorage.allPeers(engine));
  }

  /// Restores the state and the initial data of every Region that a split has given a log.
  public static void run(Engine engine, RaftLog raftLog) {
    var ident = LocalStateStorage.ident(engine);
    var missing = PeerLoader.logsWithoutState(engine, raftLog);
    if (ident.isPresent() && !missing.isEmpty()) {
      new SplitReplay(engine, raftLog, ident.get().store(), missing).replayAll();
    }
  }

  /// Whether the replay can apply this entry. It reads no data, which a corrupt file could prevent,
  /// and changes a Region's state only by splitting it. A split flushes the engine if the effect of
  /// any other entry, or of a conf change, is not durable yet.
  public static boolean supports(Decoded entry) {
    return switch (entry) {
      case Decoded.Empty _, Decoded.Checksum _, Decoded.Compact _, Decoded.Splits _ -> true;
      case Decoded.Writes(_, var writes) ->
          !WriteCodec.isConditional(writes.getFirst())
              && WriteCodec.flashback(writes.getFirst()) == null;
      case Decoded.Ingests _,
          Decoded.DestroysRange _,
          Decoded.PreparesMerge _,
          Decoded.CommitsMerge _,
          Decoded.RollsBackMerge _ ->
          false;
    };
  }

  private void replayAll() {
    while (!missing.isEmpty() && !candidates.isEmpty()) {
      var state = candidates.removeFirst();
      long region = state.region().id();
      long applied = LocalStateStorage.applied(engine, region).index();
      if (state.phase() == LocalPeerState.Phase.NORMAL
          && applied >= raftLog.truncatedIndex(region)) {
        replay(state, applied + 1, findLastSplit(region, applied + 1));
      }
    }
  }

  /// The index of the last split at or after `first` that creates a missing Region, or 0.
  private long findLastSplit(long region, long first) {
    long found = 0;
    long end = raftLog.lastIndex(region) + 1;
    long next = first;
    while (next < end) {
      for (var entry : raftLog.entries(region, next, end, READ_BATCH_BYTES)) {
        if (createsMissingRegion(entry)) {
          found = entry.index();
        }
        next = entry.index() + 1;
      }
    }
    return found;
  }

  private boolean createsMissingRegion(LogEntry entry) {
    return StoredEntries.kind(entry) == EntryKind.NORMAL
        && LogEntryCodec.decode(entry.data()) instanceof Decoded.Splits(var payload)
        && SplitCommand.decode(payload).parts().stream()
            .anyMatch(part -> missing.contains(part.region()));
  }

  private void replay(LocalPeerState stored, long first, long last) {
    long region = stored.region().id();
    var state = stored;
    long next = first;
    while (next <= last) {
      var entries = raftLog.entries(region, next, last + 1, READ_BATCH_BYTES);
      var applied = new ApplyState(entries.getLast().index(), entries.getLast().term());
      try (var batch = engine.batch()) {
        for (var entry : entries) {
          var decoded = decodeSupported(region, entry);
          if (decoded instanceof Decoded.Writes writes) {
            stageWrites(state.region(), writes, batch);
          } else if (decoded instanceof Decoded.Splits(var payload)) {
            state = stageSplit(state, SplitCommand.decode(payload), batch);
          }
        }
        LocalStateStorage.putApplied(batch, region, applied);
        engine.write(batch);
      }
      next = applied.index() + 1;
    }
  }

  private static Decoded decodeSupported(long region, LogEntry entry) {
    if (StoredEntries.kind(entry) == EntryKind.NORMAL) {
      var decoded = LogEntryCodec.decode(entry.data());
      if (supports(decoded)) {
        return decoded;
      }
    }
    throw new CairnException(
        ErrorCode.FILE_CORRUPT,
        "the engine has lost flushed data: it lacks entry %d of region %d, which was flushed before a split"
            .formatted(entry.index(), region));
  }

  /// Skips the writes that `WriteApplier` rejected.
  private void stageWrites(Region region, Decoded.Writes entry, WriteBatch batch) {
    var first = entry.writes().getFirst();
    if (entry.version() != region.epoch().version()
        || WriteCodec.flashbackStartTs(first) != region.flashback()) {
      return;
    }
    var points = WriteCodec.gcSafePoints(first);
    if (points != null) {
      safePoints.persist(points);
    }
    entry.writes().forEach(write -> WriteCodec.applyMutations(write, batch));
  }

  /// Returns the parent's new state.
  private LocalPeerState stageSplit(LocalPeerState parent, SplitCommand split, WriteBatch batch) {
    if (split.validate(parent.region()) != null) {
      return parent;
    }
    var state = parent;
    var parts = split.apply(parent.region());
    for (var part : parts) {
      if (part.id() == parent.region().id()) {
        state = parent.toNormal(part);
        LocalStateStorage.putPeer(batch, state);
      } else {
        Invariant.check(
            LocalStateStorage.peer(engine, part.id()).isEmpty(),
            () -> "a replayed split would replace the state of region " + part.id());
        candidates.addFirst(SplitApplier.stageChild(part, store, batch));
        missing.remove(part.id());
      }
    }
    log.atInfo()
        .addKeyValue("region", parent.region().id())
        .addKeyValue("parts", parts)
        .log("region split replayed after a crash");
    return state;
  }
}
