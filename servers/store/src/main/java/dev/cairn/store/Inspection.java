package dev.cairn.store;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.inspect.RegionChecksumCache;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import kvproto.raft_serverpb.RegionLocalState;
import org.jspecify.annotations.Nullable;

/// Reads a store's local state for debugging tools, bypassing Raft. Successive calls need not be
/// consistent with each other, because the store keeps running.
///
/// Thread-safe; reads the engine, so not for virtual threads.
public final class Inspection {
  private final Engine engine;
  private final RaftLog log;
  private final RegionMap regions;
  private final RegionChecksumCache checksums;

  Inspection(Engine engine, RaftLog log, RegionMap regions, RegionChecksumCache checksums) {
    this.engine = engine;
    this.log = log;
    this.regions = regions;
    this.checksums = checksums;
  }

  /// The Regions with a peer on this store, initialized or not, excluding tombstones.
  public SortedSet<Long> regions() {
    var ids = new TreeSet<Long>();
    for (var state : LocalStateStorage.allPeers(engine)) {
      if (state.phase() != LocalPeerState.Phase.TOMBSTONE) {
        ids.add(state.region().id());
      }
    }
    regions.all().forEach(delegate -> ids.add(delegate.region().id()));
    return ids;
  }

  /// The state of the local peers, for unsafe recovery.
  public List<PeerReport> peers() {
    var peers = new ArrayList<PeerReport>();
    for (var state : LocalStateStorage.allPeers(engine)) {
      long region = state.region().id();
      if (state.phase() != LocalPeerState.Phase.TOMBSTONE) {
        var role = role(region);
        peers.add(
            new PeerReport(
                state.region(),
                log.lastTerm(region),
                log.lastIndex(region),
                log.hardState(region).commit(),
                applied(region).index(),
                role != null && role.isLeader()));
      }
    }
    return peers;
  }

  /// The Region's stored state, which may be a tombstone; empty for an uninitialized peer.
  public Optional<RegionLocalState> localState(long region) {
    return LocalStateStorage.storedPeerState(engine, region);
  }

  public ApplyState applied(long region) {
    return LocalStateStorage.applied(engine, region);
  }

  public HardStateRecord hardState(long region) {
    return log.hardState(region);
  }

  /// The last index of the Region's local Raft log.
  public long lastIndex(long region) {
    return log.lastIndex(region);
  }

  /// The index and term of the last entry truncated from the Region's log.
  public ApplyState truncated(long region) {
    return new ApplyState(log.truncatedIndex(region), log.truncatedTerm(region));
  }

  /// The published role of the Region's peer, or null if no peer is open.
  public ReadDelegate.@Nullable PeerRole role(long region) {
    var delegate = regions.get(region);
    return delegate == null ? null : delegate.role();
  }

  /// The Region's approximate size in bytes in a column family; empty if it has no data here.
  public OptionalLong size(long region, ColumnFamily family) {
    var state = LocalStateStorage.peer(engine, region);
    if (state.isEmpty() || state.get().phase() == LocalPeerState.Phase.TOMBSTONE) {
      return OptionalLong.empty();
    }
    var range = DataKeys.encode(state.get().region().range());
    return OptionalLong.of(engine.approximateSize(family, range));
  }

  /// The peer's most recent checksums, oldest first; see [Store#computeChecksum].
  public List<RegionChecksum> checksums(long region) {
    return checksums.get(region);
  }
}
