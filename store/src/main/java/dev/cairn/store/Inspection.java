package dev.cairn.store;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.inspect.Checksums;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.peer.Serving;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.report.PeerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import kvproto.raft_serverpb.RegionLocalState;
import org.jspecify.annotations.Nullable;

/// What a store holds, for tools: as it is here and now, without asking Raft or anybody else. What
/// is asked one after the other need not belong together, because the store goes on meanwhile.
///
/// Thread-safe; reads the engine, so not for virtual threads.
public final class Inspection {
  private final Engine engine;
  private final RaftLog log;
  private final RegionMap regions;
  private final Checksums checksums;

  Inspection(Engine engine, RaftLog log, RegionMap regions, Checksums checksums) {
    this.engine = engine;
    this.log = log;
    this.regions = regions;
    this.checksums = checksums;
  }

  /// The Regions of which a peer is here, with data or without; not those that left a tombstone.
  public SortedSet<Long> regions() {
    var ids = new TreeSet<Long>();
    for (var state : LocalStates.all(engine)) {
      if (state.phase() != PeerState.Phase.TOMBSTONE) {
        ids.add(state.region().id());
      }
    }
    regions.all().forEach(serving -> ids.add(serving.region().id()));
    return ids;
  }

  /// What is here of Regions, for whoever has to find out what is left of them.
  public List<PeerReport> peers() {
    var peers = new ArrayList<PeerReport>();
    for (var state : LocalStates.all(engine)) {
      long region = state.region().id();
      if (state.phase() != PeerState.Phase.TOMBSTONE) {
        var standing = standing(region);
        peers.add(
            new PeerReport(
                state.region(),
                log.lastTerm(region),
                log.lastIndex(region),
                log.hardState(region).commit(),
                applied(region).index(),
                standing != null && standing.leads()));
      }
    }
    return peers;
  }

  /// What the disk says of a Region, a tombstone too; nothing of a peer without data.
  public Optional<RegionLocalState> localState(long region) {
    return LocalStates.stored(engine, region);
  }

  /// How far the Region has applied here.
  public ApplyState applied(long region) {
    return LocalStates.applied(engine, region);
  }

  /// The hard state of the Region's peer.
  public HardStateRecord hardState(long region) {
    return log.hardState(region);
  }

  /// The index of the last entry of the Region's log here.
  public long lastIndex(long region) {
    return log.lastIndex(region);
  }

  /// The last entry that was dropped from the front of the Region's log.
  public ApplyState truncated(long region) {
    return new ApplyState(log.truncatedIndex(region), log.truncatedTerm(region));
  }

  /// What the Region's peer is right now; null if none is at work.
  public Serving.@Nullable Standing standing(long region) {
    var serving = regions.get(region);
    return serving == null ? null : serving.standing();
  }

  /// Roughly how many bytes a Region takes in that family; empty if it has no data here.
  public OptionalLong size(long region, ColumnFamily family) {
    var state = LocalStates.peer(engine, region);
    if (state.isEmpty() || state.get().phase() == PeerState.Phase.TOMBSTONE) {
      return OptionalLong.empty();
    }
    var range = DataKeys.encode(state.get().region().range());
    return OptionalLong.of(engine.approximateSize(family, range));
  }

  /// The last checksums that the Region's peer has taken, the newest last; see
  /// [Store#takeChecksum].
  public List<RegionChecksum> checksums(long region) {
    return checksums.of(region);
  }
}
