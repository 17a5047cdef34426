package dev.cairn.store.lifecycle;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.report.Placement;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bootstraps a store, and the cluster if it is new.
///
/// A store gets its id from PD and persists it. If the cluster has no Region yet, the store writes
/// the first Region to its own disk and then asks PD to bootstrap with it. The first store to ask
/// wins, and the others delete theirs. After a crash in between, PD may or may not know the Region,
/// so the next start retries with the same one.
public final class Bootstrap {
  private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);

  private static final Epoch FIRST = new Epoch(1, 1);

  private final Engine engine;
  private final RaftLog raftLog;
  private final Placement placement;

  public Bootstrap(Engine engine, RaftLog raftLog, Placement placement) {
    this.engine = engine;
    this.raftLog = raftLog;
    this.placement = placement;
  }

  /// Returns the store's new or stored id, once the cluster is bootstrapped. Throws
  /// [CairnException] if the data belongs to another cluster.
  public long run() {
    long cluster = placement.clusterId();
    var ident = LocalStates.ident(engine);
    if (ident.isPresent() && ident.get().cluster() != cluster) {
      throw new CairnException(
          ErrorCode.CLUSTER_MISMATCH,
          "this data directory belongs to cluster "
              + ident.get().cluster()
              + ", PD serves cluster "
              + cluster);
    }
    long store = ident.isPresent() ? ident.get().store() : newStore(cluster);
    if (!placement.isBootstrapped()) {
      bootstrapCluster(store);
    } else {
      forgetUnknownFirstRegion();
    }
    return store;
  }

  private long newStore(long cluster) {
    long store = placement.allocateId();
    try (var batch = engine.batch()) {
      LocalStates.putIdent(batch, new LocalStates.Ident(cluster, store));
      engine.write(batch);
    }
    engine.flush();
    log.atInfo()
        .addKeyValue("store", store)
        .addKeyValue("cluster", cluster)
        .log("store bootstrapped");
    return store;
  }

  private void bootstrapCluster(long store) {
    var prepared =
        LocalStates.all(engine).stream()
            .filter(state -> state.phase() == PeerState.Phase.NORMAL)
            .map(PeerState::region)
            .findFirst();
    var first = prepared.orElseGet(() -> prepare(store));
    if (placement.bootstrap(store, first)) {
      log.atInfo().addKeyValue("region", first.id()).log("cluster bootstrapped");
    } else if (placement.region(first.id()).isEmpty()) {
      // Another store won. A retry after a lost response fails too, but then PD knows the Region.
      forget(first.id());
    }
  }

  private Region prepare(long store) {
    long region = placement.allocateId();
    long peer = placement.allocateId();
    var first =
        new Region(region, KeyRange.ALL, FIRST, List.of(new Peer(peer, store, Peer.Role.VOTER)));
    var initial = ApplyState.INITIAL;
    var logBatch = raftLog.batch();
    logBatch.truncate(region, initial.index(), initial.term());
    logBatch.hardState(region, new HardStateRecord(initial.term(), 0, initial.index()));
    raftLog.write(logBatch);
    try (var batch = engine.batch()) {
      LocalStates.putPeer(batch, new PeerState(PeerState.Phase.NORMAL, first, peer));
      LocalStates.putApplied(batch, region, initial);
      engine.write(batch);
    }
    engine.flush();
    return first;
  }

  /// Deletes a first Region that was prepared before a crash, if the cluster was bootstrapped
  /// without it.
  private void forgetUnknownFirstRegion() {
    for (var state : LocalStates.all(engine)) {
      var applied = LocalStates.applied(engine, state.region().id());
      boolean untouched =
          state.region().epoch().equals(FIRST)
              && applied.equals(ApplyState.INITIAL)
              && raftLog.lastIndex(state.region().id()) == ApplyState.INITIAL.index();
      if (untouched && placement.region(state.region().id()).isEmpty()) {
        forget(state.region().id());
      }
    }
  }

  private void forget(long region) {
    try (var batch = engine.batch()) {
      LocalStates.deletePeer(batch, region);
      engine.write(batch);
    }
    engine.flush();
    var logBatch = raftLog.batch();
    logBatch.delete(region);
    raftLog.write(logBatch);
  }
}
