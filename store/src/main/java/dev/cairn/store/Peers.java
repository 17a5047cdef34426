package dev.cairn.store;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupMail;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.Inbound;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.disk.DiskRoom;
import dev.cairn.store.inspect.Checksums;
import dev.cairn.store.life.Birth;
import dev.cairn.store.life.Cradle;
import dev.cairn.store.life.PeerRemoval;
import dev.cairn.store.life.RangeDestruction;
import dev.cairn.store.peer.PeerCommand;
import dev.cairn.store.peer.PeerHost;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.RegionPeer;
import dev.cairn.store.read.Serving;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.Configurations;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.snapshot.SnapshotHeader;
import dev.cairn.store.snapshot.SnapshotInstaller;
import dev.cairn.store.snapshot.SnapshotTraffic;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The peers of a store: opens them at the start, creates them when a leader writes to one that is
/// not there yet, removes them.
///
/// Thread-safe.
final class Peers implements PeerHost {
  private final long store;
  private final Engine engine;
  private final RaftLog log;
  private final MultiRaft multiRaft;
  private final SnapshotTraffic snapshots;
  private final Loops.Pool flusher;
  private final RegionMap regions;
  private final Checksums checksums;
  private final DiskRoom disk;
  private final PeerServices services;
  private final ConcurrentHashMap<Long, RegionPeer> open = new ConcurrentHashMap<>();
  private final Departures departures;
  private final Cradle cradle;
  private final RoomMaker rooms;
  private final Measurements measurements;
  private final RaftMessageRouter router;
  private final Undertakings undertakings;
  private final AtomicBoolean flushing = new AtomicBoolean();
  private final AtomicBoolean reclaiming = new AtomicBoolean();

  /// What the peers need from the store around them.
  ///
  /// @param store the store's id
  /// @param multiRaft runs their groups
  /// @param snapshots moves their data
  /// @param flusher flushes the engine, which nothing long may hold up
  /// @param absentPeerPool handles messages for peers that are not here, in order
  /// @param regions what is published
  /// @param vigil hears which stores are alive
  /// @param checksums of the Regions' data
  /// @param disk what the disk still takes
  /// @param reads lets replicas be read that do not lead
  /// @param backlogBytesMax above this, no entries are taken from other stores
  record Parts(
      long store,
      Engine engine,
      RaftLog log,
      Transport transport,
      MultiRaft multiRaft,
      SnapshotTraffic snapshots,
      Loops.Pool flusher,
      Loops.Pool absentPeerPool,
      RegionMap regions,
      Vigil vigil,
      LeaderEvictor evictor,
      Checksums checksums,
      DiskRoom disk,
      ReplicaReads reads,
      long backlogBytesMax) {}

  Peers(Parts parts, Function<PeerHost, PeerServices> services) {
    this.store = parts.store();
    this.engine = parts.engine();
    this.log = parts.log();
    this.multiRaft = parts.multiRaft();
    this.snapshots = parts.snapshots();
    this.flusher = parts.flusher();
    this.regions = parts.regions();
    this.departures = new Departures(regions, multiRaft, parts.vigil());
    this.rooms = new RoomMaker(regions, region -> tellPeer(region, new PeerCommand.GiveWay()));
    this.undertakings =
        new Undertakings(engine, log, flusher, region -> multiRaft.peerOf(region) != 0);
    this.checksums = parts.checksums();
    this.disk = parts.disk();
    this.services = services.apply(this);
    this.measurements = new Measurements(engine, this.services.config(), snapshots::tryRun);
    this.cradle = new Cradle(this.services.clock(), this.services.config().lease());
    this.router = new RaftMessageRouter(parts, departures, cradle, this::create);
  }

  Inbound inbound() {
    return router;
  }

  /// Mends what a crash may have cut off, then opens what the disk knows of.
  void openAll(SnapshotInstaller installer) throws IOException {
    for (var state : LocalStates.all(engine)) {
      if (state.phase() == PeerState.Phase.APPLYING) {
        installer.resume(state);
      }
    }
    installer.deleteRemains();
    for (var state : LocalStates.all(engine)) {
      switch (state.phase()) {
        case NORMAL, MERGING -> openKnown(state);
        case APPLYING -> throw new IllegalStateException(state + " was to be finished before");
        case TOMBSTONE -> clearRemains(state);
      }
    }
  }

  private void openKnown(PeerState state) {
    var region = state.region();
    var applied = LocalStates.applied(engine, region.id());
    alignLog(region.id(), applied);
    var self = region.peer(state.peerId());
    // One that was removed is not in it, but the others may need it until they know.
    boolean learner = self == null || self.isLearner();
    var ref = new PeerRef(state.peerId(), store, learner);
    var start = new Group.Start(region.id(), ref, Configurations.of(region), applied.index());
    open(start, state, true);
    if (region.peers().size() == 1) {
      multiRaft.tell(region.id(), new PeerCommand.Campaign());
    }
  }

  /// A snapshot may be in while the log is still the one before it. Any other log without the entry
  /// that was applied last has lost entries that this store had promised to keep, and may have lost
  /// its vote: going on could undo what is acknowledged.
  private void alignLog(long region, ApplyState applied) {
    boolean holds =
        log.truncatedIndex(region) <= applied.index()
            && applied.index() <= log.lastIndex(region)
            && log.term(region, applied.index()) == applied.term();
    if (!holds) {
      if (!LocalStates.restoredAt(engine, region).equals(applied)) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            "the Raft log of region %d has lost entries: %s was applied, but the log begins behind %d and ends at %d"
                .formatted(region, applied, log.truncatedIndex(region), log.lastIndex(region)));
      }
      Birth.beginLog(log, region, applied);
    }
  }

  private void clearRemains(PeerState state) {
    long region = state.region().id();
    if (!LocalStates.applied(engine, region).equals(ApplyState.NONE)) {
      PeerRemoval.remove(
          engine, List.of(new PeerRemoval.Ending(state.region(), state.peerId(), true)));
    }
    // A bare hard state may be that of a later peer, which waits for its data and has voted.
    if (log.lastIndex(region) > 0) {
      var batch = log.batch();
      batch.delete(region);
      log.write(batch);
    }
  }

  private void open(Group.Start start, PeerState state, boolean initialized) {
    multiRaft.open(
        start,
        group -> {
          var peer = new RegionPeer(group, state, initialized, services);
          open.put(start.group(), peer);
          return peer;
        });
  }

  /// Whether a peer of that Region is here now.
  private boolean create(GroupMessage.OfRaft message) {
    var known = LocalStates.peer(engine, message.group());
    if (multiRaft.peerOf(message.group()) != 0) {
      return true;
    }
    if (known.map(state -> message.to().id() <= state.peerId()).orElse(false)) {
      return false;
    }
    var empty = new Region(message.group(), KeyRange.ALL, new Epoch(0, 0), List.of());
    var start = new Group.Start(message.group(), message.to(), Configurations.of(empty), 0);
    open(start, new PeerState(PeerState.Phase.NORMAL, empty, message.to().id()), false);
    return true;
  }

  /// Those stores are lost for good: nobody here speaks or listens to them any more.
  void lose(Set<Long> stores) {
    stores.forEach(departures::lose);
  }

  // What peers ask for

  @Override
  public void publish(Serving serving) {
    regions.put(serving);
    departures.published(serving);
    rooms.changed();
  }

  @Override
  public void sendSnapshot(Group group, PeerRef to, GroupStamp stamp) {
    long region = group.id();
    snapshots.send(
        group,
        group.term(),
        to,
        stamp,
        delivered ->
            multiRaft.post(
                region,
                new GroupMail.SnapshotSent(
                    to.id(), delivered ? SnapshotStatus.DELIVERED : SnapshotStatus.FAILED)));
  }

  @Override
  public void installSnapshot(
      Group group,
      SnapshotMeta meta,
      SnapshotHeader header,
      @Nullable Region old,
      ReceivedSnapshot files) {
    rooms.make(
        header.region(),
        header.absorbed(),
        gone ->
            snapshots.install(
                meta,
                header,
                group.self().id(),
                new SnapshotInstaller.Replaced(old, gone),
                files,
                () -> {
                  group.reportInstalled(meta);
                  gone.forEach(peer -> tellPeer(peer.region().id(), new PeerCommand.DataGone()));
                }));
  }

  @Override
  public void discard(ReceivedSnapshot files) {
    snapshots.discard(files.directory());
  }

  @Override
  public boolean tryClaim(Region region, List<Long> absorbed) {
    return cradle.ifFree(region.id(), () -> regions.tryClaim(region, absorbed));
  }

  @Override
  public void reserve(Region region) {
    regions.claim(region);
  }

  @Override
  public List<Region> around(Region region) {
    return regions.around(region);
  }

  @Override
  public void release(long region) {
    regions.release(region);
    rooms.changed();
  }

  @Override
  public void deleteData(Group group, Region last, boolean hasData) {
    if (!cradle.beginEnd(last.id())) {
      return;
    }
    if (hasData) {
      // Until it is gone, nobody else's data may come to where it lies.
      regions.claim(last);
    }
    regions.remove(last.id());
    end(group, last, hasData);
  }

  private void end(Group group, Region last, boolean hasData) {
    var ending = new PeerRemoval.Ending(last, group.self().id(), hasData);
    group.submitApply(context -> {
      context.writeNow();
      undertakings.remove(
          ending,
          () -> {
            if (hasData) {
              release(last.id());
            }
            group.tell(new PeerCommand.DataGone());
          });
    });
  }

  @Override
  public void retire(Group group) {
    cradle.ended(group.id(), () -> forget(group));
  }

  private void forget(Group group) {
    multiRaft.retire(group.id());
    open.remove(group.id());
    checksums.forget(group.id());
  }

  @Override
  public void takeChecksum(Region region, ApplyState at) {
    checksums.take(region, at, snapshots::tryRun);
  }

  // Splits

  @Override
  public boolean mayBeBorn(Region region) {
    var self = region.peerOn(store);
    return self != null && cradle.expect(region.id(), () -> isUnheardOf(region.id(), self.id()));
  }

  @Override
  public void invalidateReads(long region) {
    var serving = regions.get(region);
    if (serving != null) {
      serving.invalidate();
    }
  }

  private boolean isUnheardOf(long region, long peer) {
    // One that is here with data came by a snapshot from after a merge: it has moved on since this
    // split.
    return multiRaft.peerOf(region) <= peer
        && LocalStates.peer(engine, region)
            .map(state -> state.isTombstone() && state.peerId() < peer)
            .orElse(true);
  }

  @Override
  public void makeDurable(List<Region> born, Runnable done) {
    undertakings.bear(born, done);
  }

  @Override
  public boolean measure(Group group, Region region, int wanted) {
    return measurements.begin(group, region, wanted);
  }

  @Override
  public void bear(Region region, boolean campaign) {
    if (multiRaft.peerOf(region.id()) == 0) {
      begin(region.id(), campaign);
    } else {
      var command = new PeerCommand.BornAgain(region, campaign);
      multiRaft.post(region.id(), new GroupMail.Command(command));
    }
  }

  private void begin(long region, boolean campaign) {
    cradle.born(
        region,
        () -> {
          var state = LocalStates.peer(engine, region).orElseThrow();
          Invariant.check(state.phase() == PeerState.Phase.NORMAL, () -> "to be born is " + state);
          openKnown(state);
        });
    if (campaign) {
      multiRaft.tell(region, new PeerCommand.Campaign());
    }
  }

  @Override
  public void bearAgain(Group group, boolean campaign) {
    group.afterWrites(() -> {
      forget(group);
      Birth.beginLog(log, group.id(), ApplyState.INITIAL);
      begin(group.id(), campaign);
    });
  }

  @Override
  public void buryBorn(Group group, Region last) {
    cradle.stillborn(last.id());
    end(group, last, true);
  }

  // Merges

  @Override
  public Optional<PeerState> peerHere(long region) {
    return LocalStates.peer(engine, region);
  }

  @Override
  public Optional<PeerState> whereItEnded(long region) {
    var here = LocalStates.peer(engine, region);
    for (var next = mergedInto(here); next != 0; next = mergedInto(here)) {
      here = LocalStates.peer(engine, next);
    }
    return here;
  }

  private static long mergedInto(Optional<PeerState> here) {
    var merge = here.filter(PeerState::isTombstone).map(PeerState::merge).orElse(null);
    return merge == null ? 0 : merge.target().id();
  }

  @Override
  public boolean leadsHere(long region) {
    var serving = regions.get(region);
    return serving != null && serving.standing().leads();
  }

  @Override
  public boolean tellPeer(long region, PeerCommand command) {
    boolean here = multiRaft.peerOf(region) != 0;
    if (here) {
      multiRaft.post(region, new GroupMail.Command(command));
    }
    return here;
  }

  @Override
  public void standsStill(PeerState peer) {
    rooms.gone(peer);
  }

  @Override
  public void absorbed(long region) {
    regions.remove(region);
    undertakings.bury(region, ended -> tellPeer(ended, new PeerCommand.DataGone()));
  }

  @Override
  public DiskUsage diskUsage() {
    return disk.own();
  }

  /// Deletes what lies in the range, on another thread, then calls `done`; false if there is no
  /// room for that now.
  boolean destroy(KeyRange range, Runnable done) {
    return snapshots.tryRun(() -> {
      RangeDestruction.run(engine, range);
      for (var serving : regions.all()) {
        if (serving.standing().leads() && serving.region().range().overlaps(range)) {
          multiRaft.tell(serving.region().id(), new PeerCommand.SizeUnknown());
        }
      }
      done.run();
    });
  }

  /// Gives back what deleted data still takes on the disk, on another thread, unless that is being
  /// done already.
  void reclaim() {
    if (reclaiming.compareAndSet(false, true)) {
      boolean taken =
          snapshots.tryRun(() -> {
            engine.reclaim();
            reclaiming.set(false);
          });
      if (!taken) {
        reclaiming.set(false);
      }
    }
  }

  /// Lets the log of these Regions become shorter: what they did is flushed, and what that makes
  /// superfluous is dropped the next time that this is called.
  void shortenLogs(Set<Long> held) {
    requestFlush();
    held.forEach(region -> tellPeer(region, new PeerCommand.ShortenLog()));
  }

  @Override
  public void requestFlush() {
    if (flushing.compareAndSet(false, true)) {
      boolean taken =
          flusher.tryExecute(() -> {
            engine.flush();
            flushing.set(false);
          });
      if (!taken) {
        flushing.set(false);
      }
    }
  }

  /// Whoever still waits for a write hears that its fate is open. Only after nothing is turned any
  /// more.
  void abandonAll() {
    open.values().forEach(RegionPeer::abandon);
  }
}
