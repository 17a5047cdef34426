package dev.cairn.store.peer;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupLogic;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.replication.ZoneCommitRule;
import dev.cairn.store.report.RegionOrder;
import dev.cairn.store.snapshot.SnapshotHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A Region's peer, on its poller's side: takes what was let in at the door, proposes it, and
/// carries out what Raft decides.
///
/// Thread: the peer's poller.
public final class RegionPeer implements GroupLogic {
  private static final Logger log = LoggerFactory.getLogger(RegionPeer.class);
  private static final long FIRST_VERSION = 1;

  private final Group group;
  private final PeerServices services;
  private final RegionApplier applier;
  private final WriteQueue writes;
  private final Splits splits;
  private final ReadQueue reads;
  private final LogTrimmer trimmer;
  private final PeerReporter reporter;
  private final Lease lease;
  private final Presence presence;
  private final Members members;
  private final LeaderOrders orders;
  private final LeaderTransfer transfers;
  private final ZoneCommitRule zones;
  private final Merges merges;
  private final Belonging belonging;
  private final boolean newborn;
  private @Nullable PeerState incoming;
  private @Nullable Region removeOnceInstalled;
  private boolean giveWayOnceInstalled;
  private @Nullable Region ending;
  private @Nullable ReceivedSnapshot claimed;
  private long handedToApply;
  private long leaderTerm;
  private long leaderSinceIndex;
  private int ticks;

  /// A peer as the disk knows it; one that is not initialized has an empty description and waits
  /// for a snapshot.
  public RegionPeer(Group group, PeerState state, boolean initialized, PeerServices services) {
    this.group = group;
    this.services = services;
    var region = state.region();
    this.applier = new RegionApplier(group, services, state);
    this.writes = new WriteQueue(region.id(), services.times());
    this.splits = new Splits(group, services);
    this.reads = new ReadQueue(region.id(), services);
    this.trimmer = new LogTrimmer(services);
    this.newborn =
        group.applied() == ApplyState.INITIAL.index() && region.epoch().version() > FIRST_VERSION;
    this.lease = new Lease(services.config().lease().toNanos());
    this.orders = new LeaderOrders(group);
    this.transfers = new LeaderTransfer(group, lease, services);
    this.zones = new ZoneCommitRule(region.id(), services.semiSync());
    this.presence = new Presence(group, services, lease, region, initialized);
    this.reporter = new PeerReporter(services, writes, presence);
    this.members = new Members(group, presence);
    this.belonging = new Belonging(group, services, presence);
    this.merges = new Merges(group, services, presence, applier, state.merge(), new Whole());
    group.setPolicy(new PeerRaftPolicy(presence, services.health(), zones));
    presence.publish();
  }

  private Region region() {
    return presence.region();
  }

  // Requests

  @Override
  public void command(Object command) {
    switch ((PeerCommand) command) {
      case PeerCommand.Write(var request) -> write(request);
      case PeerCommand.Read read -> reads.add(read, presence.refuseReads());
      case PeerCommand.ReadHeld(var id, var why) ->
          reads.dropped(id, new RegionError.ReadHeld(region().id(), why));
      case PeerCommand.Checksum(var done) ->
          writes.proposeChecksum(refuse(region().epoch().version()), done, group);
      case PeerCommand.Split split -> split(split);
      case PeerCommand.Sized sized -> sized(sized);
      case PeerCommand.SizeUnknown _ -> splits.forgetSize();
      case PeerCommand.ShortenLog _ -> {
        if (mayTrim()) {
          trimmer.shorten(group);
        }
      }
      case PeerCommand.SplitIds ids -> propose(ids);
      case PeerCommand.Divided divided -> divided(divided);
      case PeerCommand.BornAgain(var born, var campaign) -> bornAgain(born, campaign);
      case PeerCommand.MergePrepared begun -> merges.prepared(begun);
      case PeerCommand.FlashbackApplied step -> presence.flashback(step);
      case PeerCommand.OfferMerge(var commit) -> merges.offered(commit);
      case PeerCommand.AwaitSource(var commit) -> merges.awaitSource(commit);
      case PeerCommand.HandOver asked -> handOver(asked);
      case PeerCommand.SourceEnded(var ended) -> merges.sourceEnded(ended);
      case PeerCommand.Merged merged -> merges.merged(merged);
      case PeerCommand.MergedElsewhere news -> merges.mergedElsewhere(news);
      case PeerCommand.MergedInPlacement news -> merges.mergedInPlacement(news);
      case PeerCommand.GiveWay _ -> giveWay();
      case PeerCommand.TargetInPlacement known -> merges.targetInPlacement(known);
      case PeerCommand.Order(var order) -> order(order);
      case PeerCommand.DecideWithout(var stores) -> orders.decideWithout(region(), stores);
      case PeerCommand.Report _ -> report();
      case PeerCommand.CheckWithLeader _ -> group.checkWithLeader();
      case PeerCommand.Campaign _ -> group.campaign();
      case PeerCommand.DataGone _ -> group.deleteLog(() -> services.host().retire(group));
      case PeerCommand.StepAside _ -> transfers.stepAside(region());
      case PeerCommand.EvictLeader _ -> evictLeader();
      case PeerCommand.DurablyApplied durable ->
          trimmer.onDurablyApplied(group, durable, mayTrim() && incoming == null);
      case PeerCommand.Leave _ -> remove(region());
      case PeerCommand.Removed(var stamp) -> remove(belonging.lastAccordingTo(stamp));
      case PeerCommand.PlacementSays(var known) -> remove(belonging.lastAccordingTo(known));
    }
  }

  private void evictLeader() {
    if (!presence.isHalted() && transfers.evict(region())) {
      writes.refuseUnproposed();
      reads.abandon(new RegionError.StaleCommand());
    }
  }

  private void write(WriteRequest request) {
    var error = refuse(request.version());
    if (error != null) {
      request.done().accept(new WriteOutcome.Refused(error));
    } else {
      writes.add(request, group);
    }
  }

  /// Why nothing that was accepted under that version is proposed here, or null.
  private @Nullable RegionError refuse(long version) {
    if (presence.isHalted()) {
      return new RegionError.RegionNotFound(region().id());
    }
    if (!group.leads()) {
      return new RegionError.NotLeader(region().id(), presence.serving().standing().leader());
    }
    return version == region().epoch().version()
        ? presence.serving().refuseInMerge()
        : new RegionError.EpochNotMatch(services.host().around(region()));
  }

  @Override
  public @Nullable ReadIntent intent(long id) {
    return reads.intent(id);
  }

  @Override
  public void endTurn() {
    if (presence.isHalted()) {
      return;
    }
    writes.endTurn(group);
    reads.ask(group);
    settleChange();
  }

  // Raft

  @Override
  public boolean admits(GroupMessage message) {
    if (presence.isHalted()) {
      return false;
    }
    if (region().peer(message.from().id()) != null) {
      reporter.heard(message.from().id());
    }
    return belonging.admits(message, members.isChanging());
  }

  @Override
  public void transition(Transition transition) {
    zones.reset();
    if (!group.leads()) {
      // First: who looks at the locks of writes under way must not take them for done.
      lease.giveUp();
      if (transition.cause() == Transition.Cause.QUORUM_SILENT) {
        // Nor must who has begun to read: these are given up, and may happen all the same.
        presence.renewData();
      }
      splits.abandon(new RegionError.StaleCommand());
      writes.ledNoMore(transition.cause(), group);
      leaderSinceIndex = 0;
      members.forget();
    } else if (leaderSinceIndex == 0 || leaderTerm != group.term()) {
      leaderTerm = group.term();
      leaderSinceIndex = group.status().lastIndex();
      lease.giveUp();
      reporter.reset(region());
      members.forget();
    }
    log.atInfo()
        .addKeyValue("region", region().id())
        .addKeyValue("peer", group.self().id())
        .addKeyValue("term", transition.term())
        .addKeyValue("role", transition.role())
        .addKeyValue("leader", transition.leader())
        .addKeyValue("cause", transition.cause())
        .log("raft role");
    presence.publish();
    report();
    if (transition.cause() == Transition.Cause.REMOVED && belonging.isNoMember()) {
      // Not before the rest of the output that says so is carried out.
      group.tell(new PeerCommand.Leave());
    }
  }

  @Override
  public ApplyTask committed(List<Entry> entries) {
    handedToApply = entries.getLast().index();
    splits.wrote(entries);
    var works = new ArrayList<RegionApplier.Work>(entries.size());
    for (var entry : entries) {
      works.add(new RegionApplier.Work(entry, writes.committed(entry.index(), entry.term())));
    }
    return context -> applier.apply(works, context);
  }

  @Override
  public void applied(Object result) {
    switch ((ApplyResult) result) {
      case ApplyResult.SplitRefused(var index, var term) ->
          splits.ended(
              index,
              term,
              new SplitOutcome.Refused(new RegionError.EpochNotMatch(List.of(region()))));
      case ApplyResult.Compacted(var index) -> {
        merges.droppable(index);
        trimmer.allow(index);
      }
      case ApplyResult.MergeRolledBack(var state) -> merges.rolledBack(state);
      case ApplyResult.MembersChanged changed -> {
        members.changed(changed);
        settleChange();
      }
    }
  }

  /// Once a quorum knows of a change of members, PD may hear of it.
  private void settleChange() {
    if (members.settle()) {
      report();
    }
  }

  @Override
  public void appliedAdvanced(long index) {
    reads.serve(index, presence.serving());
    merges.advanced();
    end();
    if (!reads.isEmpty()) {
      group.watchApplied();
    }
  }

  @Override
  public void quorumHeard(long sentAtNanos) {
    // Until an entry of its own term is applied, a new leader may not have applied all that was
    // acknowledged.
    if (group.leaseAllowed() && leaderSinceIndex > 0 && group.applied() >= leaderSinceIndex) {
      lease.extend(sentAtNanos);
    }
  }

  @Override
  public void readReady(long id, long index) {
    reads.ready(id, index, group, presence.serving());
  }

  @Override
  public void readDropped(long id) {
    reads.dropped(id, new RegionError.NotLeader(region().id(), region().peer(group.leader())));
  }

  // Snapshots

  @Override
  public void snapshotWanted(long peer) {
    var to = peer(peer);
    if (to == null) {
      return;
    }
    if (newborn && ticks < services.config().ticks(services.config().lease())) {
      // A Region that has just begun here begins there, too, as soon as that store has divided it
      // off; no need to send what it has.
      group.refuseSnapshot(peer);
    } else {
      services.host().sendSnapshot(group, to, stamp());
    }
  }

  @Override
  public ApplyTask install(SnapshotMeta meta, ReceivedSnapshot snapshot) {
    var header = SnapshotHeader.decode(snapshot.header());
    incoming =
        new PeerState(
            PeerState.Phase.NORMAL, header.region(), group.self().id(), null, header.absorbed());
    presence.takeDataAway();
    var old = presence.isInitialized() ? region() : null;
    // Behind everything this peer has yet to apply.
    return context -> {
      context.writeNow();
      services.safePoints().persist(header.gcSafePoints());
      services.host().installSnapshot(group, meta, header, old, snapshot);
    };
  }

  @Override
  public boolean acceptsSnapshot(ReceivedSnapshot snapshot) {
    var header = SnapshotHeader.decode(snapshot.header());
    var wanted = header.region();
    boolean accepts =
        wanted.id() == group.id()
            && !isApplying()
            && services.host().tryClaim(wanted, header.absorbed());
    if (accepts) {
      claimed = snapshot;
    }
    return accepts;
  }

  /// Whether something is being applied, perhaps a split, after which this Region is another one.
  private boolean isApplying() {
    return group.applied() < handedToApply;
  }

  @Override
  public void discard(ReceivedSnapshot snapshot) {
    if (snapshot.equals(claimed)) {
      claimed = null;
      services.host().release(region().id());
    }
    services.host().discard(snapshot);
  }

  @Override
  public void installed(SnapshotMeta meta) {
    var restored = Invariant.present(incoming, "the region of the snapshot put in");
    incoming = null;
    claimed = null;
    presence.initialize(restored.region());
    writes.abandon("a snapshot replaced the log");
    group.submitApply(_ -> applier.reset(restored));
    merges.droppable(meta.index());
    log.atInfo()
        .addKeyValue("region", region().id())
        .addKeyValue("peer", group.self().id())
        .addKeyValue("index", meta.index())
        .log("snapshot applied");
    presence.publish();
    if (removeOnceInstalled != null) {
      remove(removeOnceInstalled);
    } else if (giveWayOnceInstalled) {
      merges.giveWay();
    }
    merges.outlived(restored.absorbed());
  }

  @Override
  public @Nullable PeerRef peer(long id) {
    var peer = region().peer(id);
    return peer == null ? null : new PeerRef(peer.id(), peer.store(), peer.isLearner());
  }

  @Override
  public GroupStamp stamp() {
    return presence.stamp();
  }

  @Override
  public KeyRange keys() {
    return region().range();
  }

  @Override
  public List<PeerRef> others() {
    return presence.otherPeers();
  }

  // Time

  @Override
  public boolean isIdle() {
    return presence.isInitialized()
        && !presence.isHalted()
        && incoming == null
        && reads.isEmpty()
        && !isApplying()
        && !belonging.isNoMember()
        && !merges.isUnderWay()
        && (!group.leads()
            || (!members.isChanging() && splits.isSizeKnown() && reporter.isUpToDate()));
  }

  @Override
  public boolean disturbs(Object command) {
    return switch ((PeerCommand) command) {
      case PeerCommand.Report _, PeerCommand.CheckWithLeader _ -> false;
      case PeerCommand.Sized _, PeerCommand.DataGone _, PeerCommand.DurablyApplied _ -> false;
      default -> true;
    };
  }

  @Override
  public void woke() {
    reporter.reset(region());
  }

  @Override
  public void tick() {
    if (presence.isHalted()) {
      return;
    }
    ticks++;
    reads.expire();
    merges.tick();
    if (group.leads()) {
      zones.tick(region(), services.config().tick());
    }
    if (ticks % services.config().ticks(services.config().logTrim()) == 0 && mayTrim()) {
      trimmer.run(group);
    }
    if (group.leads() && !members.isChanging()) {
      reporter.tick(region(), presence.serving().standing().self(), group.status());
    }
    if (group.leads() && !merges.isSource()) {
      orders.demoteTheLost(region());
      splits.tick(region());
    }
    belonging.tick();
  }

  /// Whoever takes a Region over may still need the end of its log.
  private boolean mayTrim() {
    return presence.isInitialized() && !presence.isHalted() && !merges.isSource();
  }

  private void report() {
    if (presence.isHalted() || !group.leads() || members.isChanging() || belonging.isNoMember()) {
      return;
    }
    if (group.isResting()) {
      // Nobody is heard of then, and all are well: otherwise it would not rest.
      reporter.reset(region());
      splits.measureIfDue(region());
    }
    reporter.report(region(), presence.serving().standing().self(), group.status());
  }

  // Splits

  private void split(PeerCommand.Split wish) {
    var error = refuse(wish.version());
    if (error == null) {
      splits.wish(wish, region());
    } else {
      SplitQueue.refuse(wish.done(), error);
    }
  }

  private void propose(PeerCommand.SplitIds wish) {
    if (!splits.hasIds(wish)) {
      return;
    }
    var error = refuse(wish.version());
    if (error == null) {
      writes.propose(group);
      splits.propose(wish, region());
    } else {
      SplitQueue.refuse(wish.done(), error);
    }
  }

  private void sized(PeerCommand.Sized sized) {
    if (sized.version() != region().epoch().version()) {
      splits.notMeasured();
      return;
    }
    if (reporter.measured(sized)) {
      report();
    }
    var wish = splits.measured(sized);
    if (wish != null) {
      split(wish);
    }
  }

  /// From here on this peer answers for its part only. Only now may the others hear that the split
  /// is applied, and the new Regions begin: nobody can be elected in one of them while the lease
  /// still covered its keys.
  private void divided(PeerCommand.Divided divided) {
    for (var part : divided.all()) {
      if (part.id() == group.id()) {
        presence.becomes(part);
      }
    }
    presence.renewData();
    splits.forgetSize();
    reporter.forgetSize();
    log.atInfo()
        .addKeyValue("region", region().id())
        .addKeyValue("parts", divided.all())
        .log("region divided");
    boolean leads = group.leads() && !presence.isHalted();
    divided.born().forEach(services.host()::reserve);
    if (presence.isHalted()) {
      services.host().reserve(region());
    } else {
      presence.publish();
    }
    divided.born().forEach(part -> services.host().bear(part, leads));
    group.reportApplied(divided.index(), null);
    group.submitApply(applier::resume);
    if (leads) {
      group.spreadCommit();
      services.placement().reportSplit(divided.all());
      report();
    }
    splits.ended(divided.index(), divided.term(), new SplitOutcome.Done(divided.all()));
    end();
  }

  private void handOver(PeerCommand.HandOver asked) {
    if (!presence.isHalted() && presence.isInitialized() && incoming == null) {
      merges.handOver(asked);
    }
  }

  private void giveWay() {
    if (incoming != null) {
      giveWayOnceInstalled = true;
    } else if (ending == null) {
      merges.giveWay();
    }
  }

  private void bornAgain(Region born, boolean campaign) {
    if (presence.isHalted()) {
      var last = Invariant.present(ending, "what a peer was removed by before it was born");
      services
          .host()
          .buryBorn(group, new Region(born.id(), born.range(), last.epoch(), last.peers()));
      return;
    }
    Invariant.check(incoming == null, "a snapshot comes for a region that a split makes");
    presence.halt();
    reads.abandon(new RegionError.NotInitialized(born.id()));
    services.host().bearAgain(group, campaign);
  }

  private final class Whole implements Merges.Whole {
    @Override
    public void report() {
      RegionPeer.this.report();
    }

    @Override
    public void resized() {
      splits.forgetSize();
      reporter.forgetSize();
    }

    @Override
    public void halt(RegionError toReaders) {
      RegionPeer.this.halt(toReaders);
    }

    @Override
    public boolean isApplying() {
      return RegionPeer.this.isApplying();
    }

    @Override
    public void advanced() {
      end();
    }

    @Override
    public void handOver(Peer heir) {
      transfers.transfer(region(), heir);
    }

    @Override
    public void remove() {
      RegionPeer.this.remove(region());
    }
  }

  // Orders and the end

  private void order(RegionOrder order) {
    if (presence.isHalted() || !group.leads() || region().flashback() != 0) {
      return;
    }
    writes.propose(group);
    switch (order) {
      case RegionOrder.Transfer(_, _, var to) -> transfers.transfer(region(), to);
      case RegionOrder.ChangeMembers change -> {
        if (!merges.isSource()) {
          orders.changeMembers(region(), change);
        }
      }
      case RegionOrder.Merge merge -> merges.order(merge);
      case RegionOrder.Split split -> splits.ordered(split, region()).ifPresent(this::split);
    }
  }

  /// The end of this peer.
  ///
  /// @param last the newest epoch whose members are known here, and these: others will be told by
  ///   it; null if this is not the end
  private void remove(@Nullable Region last) {
    if (last == null || presence.isHalted()) {
      return;
    }
    if (incoming != null) {
      // Its data is being put in on another thread: it goes once that is done.
      removeOnceInstalled = last;
      return;
    }
    Invariant.check(last.id() == region().id(), "removing a peer of another region");
    halt(new RegionError.RegionNotFound(region().id()));
    log.atInfo()
        .addKeyValue("region", region().id())
        .addKeyValue("peer", group.self().id())
        .addKeyValue("epoch", last.epoch())
        .log("peer removed");
    ending = last;
    end();
  }

  /// Nothing is served or decided here any more.
  private void halt(RegionError toReaders) {
    presence.halt();
    zones.reset();
    writes.abandon("the peer was removed or merged");
    splits.abandon(new RegionError.StaleCommand());
    reads.abandon(toReaders);
  }

  /// Only once all is applied is it known which keys are this Region's.
  private void end() {
    if (ending == null) {
      return;
    }
    if (isApplying() && !merges.isWaiting()) {
      group.watchApplied();
      return;
    }
    merges.giveUpWaiting();
    var tombstone = new Region(region().id(), region().range(), ending.epoch(), ending.peers());
    services.host().deleteData(group, tombstone, presence.isInitialized());
  }

  /// The store stops: whoever waits hears that their write may or may not happen. Nobody is served
  /// any more who could miss it, and take that for word that it did not.
  public void abandon() {
    presence.takeDataAway();
    writes.abandon("the store is stopping");
    splits.abandon(new RegionError.Undetermined("the store is stopping"));
    reads.abandon(new RegionError.NotLeader(region().id(), null));
  }
}
