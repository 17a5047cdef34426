package dev.cairn.sim.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Pre-splits a new cluster's first Region, by writing to its only store the state that a split
/// would leave.
final class RegionPreSplitter {
  private static final int REGIONS_MAX = 26;

  private RegionPreSplitter() {}

  /// The start key of the Region with this index.
  static String firstKey(int region) {
    return String.valueOf((char) ('a' + region));
  }

  /// Splits the store's only Region if its epoch is still the initial one. A later single Region
  /// may be the result of merges.
  ///
  /// @param ids allocates unique ids
  static void preSplit(Engine engine, RaftLog log, long store, int regions, LongSupplier ids) {
    if (regions < 1 || regions > REGIONS_MAX) {
      throw new IllegalArgumentException(
          "the Region count must be 1 to " + REGIONS_MAX + ", got " + regions);
    }
    var states = LocalStateStorage.allPeers(engine);
    if (regions == 1 || states.size() != 1 || states.getFirst().region().epoch().version() > 1) {
      return;
    }
    var first = states.getFirst();
    var children = new ArrayList<LocalPeerState>();
    for (int i = 0; i < regions; i++) {
      children.add(childState(first, store, i, regions, ids));
    }
    write(engine, log, children, first.region().id());
  }

  private static LocalPeerState childState(
      LocalPeerState parent, long store, int index, int regions, LongSupplier ids) {
    var range =
        new KeyRange(
            index == 0 ? Key.EMPTY : Key.of(firstKey(index).getBytes(UTF_8)),
            index == regions - 1 ? Key.EMPTY : Key.of(firstKey(index + 1).getBytes(UTF_8)));
    long id = index == 0 ? parent.region().id() : ids.getAsLong();
    long peer = index == 0 ? parent.peerId() : ids.getAsLong();
    var region =
        new Region(
            id, range, new Epoch(1, regions), List.of(new Peer(peer, store, Peer.Role.VOTER)));
    return new LocalPeerState(LocalPeerState.Phase.NORMAL, region, peer);
  }

  private static void write(Engine engine, RaftLog log, List<LocalPeerState> children, long first) {
    var initial = ApplyState.INITIAL;
    var logBatch = log.batch();
    for (var child : children) {
      long id = child.region().id();
      if (id != first) {
        logBatch.truncate(id, initial.index(), initial.term());
        logBatch.hardState(id, new HardStateRecord(initial.term(), 0, initial.index()));
      }
    }
    if (!logBatch.isEmpty()) {
      log.write(logBatch);
    }
    try (var batch = engine.batch()) {
      for (var child : children) {
        LocalStateStorage.putPeer(batch, child);
        LocalStateStorage.putApplied(batch, child.region().id(), initial);
      }
      engine.write(batch);
    }
    engine.flush();
  }
}
