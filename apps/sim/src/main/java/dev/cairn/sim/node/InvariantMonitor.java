package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.raft.Message;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks global invariants by inspecting all machines directly: one leader per term, log matching
/// and state machine safety (Raft paper, figure 3), disjoint leases, equal data at equal applied
/// index, and Region coverage of the key space.
///
/// Used on the simulation thread only.
public final class InvariantMonitor {
  private final SimulatedCluster cluster;
  private final PdInvariantMonitor pdMonitor;
  private final Map<Long, TreeMap<Long, Long>> leaders = new TreeMap<>();
  private final Map<Long, TreeMap<Long, Applied>> applied = new TreeMap<>();

  private final Map<Long, TreeMap<Long, RegionChecksum>> checksums = new TreeMap<>();

  /// Regions whose peers have all reported the same checksum at some point.
  private final Set<Long> compared = new HashSet<>();

  /// By machine name, as of the last check.
  private final Map<String, StoredRegions> storedRegions = new TreeMap<>();

  /// The positions whose next entry is an ingest. Its data arrives before its applied index, so
  /// replicas may differ there.
  private final Set<LogPosition> beforeIngest = new HashSet<>();

  private record LogPosition(long region, long index) {}

  private record StoredRegions(MemoryEngine engine, Set<Long> ids) {}

  private record Applied(long term, long digest, String node) {}

  InvariantMonitor(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.pdMonitor = new PdInvariantMonitor(cluster);
  }

  /// Called when PD sends a command.
  void onCommand(ScheduleCommand order) {
    pdMonitor.onCommand(order);
  }

  /// Called when a store's process has ended, before its engine loses unflushed data.
  void onStoreExit(StoreNode node) {
    pdMonitor.onStoreExit(node);
  }

  /// Called before a store ingests a file with `key`, also for a snapshot.
  void onIngest(StoreNode node, Key key) {
    for (var state : LocalStateStorage.allPeers(node.memory())) {
      long region = state.region().id();
      if (state.phase() == LocalPeerState.Phase.NORMAL
          && DataKeys.encode(state.region().range()).contains(key)) {
        beforeIngest.add(
            new LogPosition(region, LocalStateStorage.applied(node.memory(), region).index()));
      }
    }
  }

  /// A peer stalls if the files of an ingest are gone or damaged. Like any corruption, that is a
  /// violation unless a fault explains it.
  private void checkNotStalled(StoreNode node) {
    var store = node.store();
    if (store != null && node.isRunning() && !store.corruption().ids().isEmpty()) {
      var problem = "an ingest entry lacks intact files in regions " + store.corruption().ids();
      cluster.onStoreFailure(node, new CairnException(ErrorCode.FILE_CORRUPT, problem));
    }
  }

  /// PD's running operators with a timeout of at most one minute.
  public Set<Operator> shortOperators() {
    return pdMonitor.shortOperators();
  }

  /// Called when a peer sends a message as the leader of a term.
  void onLeaderMessage(long region, long term, long peer, String node) {
    var terms = leaders.computeIfAbsent(region, _ -> new TreeMap<>());
    var known = terms.putIfAbsent(term, peer);
    if (known == null) {
      cluster.trace().event(node, Kind.LEADER, region, term, "peer " + peer);
    } else if (known != peer) {
      cluster.reportViolation(
          "one leader per term",
          "term %d of region %d has two leaders: peer %d, and peer %d on %s"
              .formatted(term, region, known, peer, node));
    }
  }

  /// Runs when a vote is granted. A vote that a restart would forget rarely leads to two leaders,
  /// so it is checked directly. By now the peer may be in a later term, or destroyed.
  void checkVote(long region, Message.VoteReply vote, StoreNode voter) {
    var log = voter.log();
    if (log == null) {
      return;
    }
    var stored = log.hardState(region);
    if (stored.term() == vote.term() && stored.vote() != vote.to()) {
      cluster.reportViolation(
          "a granted vote is in the Raft log",
          "%s voted for peer %d of region %d, but stored %s"
              .formatted(voter.machine().name(), vote.to(), region, stored));
    }
  }

  /// Runs on every leader message, and so whenever a lease may have been renewed.
  void checkLeases(long region, StoreNode leader) {
    if (!holdsLease(leader, region)) {
      return;
    }
    for (var other : cluster.stores()) {
      if (other != leader && holdsLease(other, region)) {
        cluster.reportViolation(
            "leases never overlap",
            "%s and %s both hold the lease of region %d"
                .formatted(leader.machine().name(), other.machine().name(), region));
      }
    }
  }

  /// The same for PD's group.
  void checkPdLeases(PdNode leader) {
    for (var other : cluster.pd().members()) {
      if (other != leader && leader.holdsLease() && other.holdsLease()) {
        cluster.reportViolation(
            "leases never overlap",
            "%s and %s both hold PD's lease"
                .formatted(leader.machine().name(), other.machine().name()));
      }
    }
  }

  private static boolean holdsLease(StoreNode node, long region) {
    var store = node.store();
    return node.isRunning() && store != null && store.hasValidLease(region);
  }

  /// The number of Region terms that had a leader.
  public int elections() {
    return leaders.values().stream().mapToInt(TreeMap::size).sum();
  }

  /// Checks every store's engine and Raft log, and PD's operators.
  public void checkInvariants() {
    for (var node : cluster.stores()) {
      var states = LocalStateStorage.allPeers(node.memory());
      checkTombstones(node, states);
      checkNotStalled(node);
      for (var state : states) {
        if (state.phase() == LocalPeerState.Phase.NORMAL) {
          checkInvariants(node, state);
        }
        compareChecksums(node, state.region().id());
      }
    }
    compareLogs();
    pdMonitor.checkOperators();
  }

  private void checkInvariants(StoreNode node, LocalPeerState state) {
    long region = state.region().id();
    var at = LocalStateStorage.applied(node.memory(), region);
    if (at.equals(ApplyState.NONE)) {
      return;
    }
    var observed =
        new Applied(at.term(), digest(node.memory(), state.region()), node.machine().name());
    var known =
        applied.computeIfAbsent(region, _ -> new TreeMap<>()).putIfAbsent(at.index(), observed);
    if (known == null) {
      return;
    }
    if (known.term() != observed.term()) {
      cluster.reportViolation(
          "committed entries never change",
          "region %d applied entry %d of term %d on %s, of term %d on %s"
              .formatted(
                  region,
                  at.index(),
                  known.term(),
                  known.node(),
                  observed.term(),
                  observed.node()));
    } else if (known.digest() != observed.digest()
        && !beforeIngest.contains(new LogPosition(region, at.index()))) {
      cluster.reportViolation(
          "equal data at equal applied index",
          "region %d at index %d has different data on %s and %s"
              .formatted(region, at.index(), observed.node(), known.node()));
    }
  }

  /// Peers must report equal checksums for the same log index.
  private void compareChecksums(StoreNode node, long region) {
    var store = node.store();
    if (store == null) {
      return;
    }
    for (var checksum : store.inspection().checksums(region)) {
      var known =
          checksums
              .computeIfAbsent(region, _ -> new TreeMap<>())
              .putIfAbsent(checksum.at().index(), checksum);
      if (known != null && !known.equals(checksum)) {
        cluster.reportViolation(
            "replicas have equal checksums",
            "region %d has %s on %s, %s elsewhere"
                .formatted(region, checksum, node.machine().name(), known));
      }
    }
  }

  /// Requests a checksum of every Region whose peers have not been compared yet.
  public void takeChecksums() {
    for (var node : cluster.stores()) {
      var store = node.store();
      if (store != null) {
        for (var view : store.leaderRegions()) {
          if (!isCompared(view.region())) {
            node.takeChecksum(view.region().id());
          }
        }
      }
    }
  }

  /// Names the first Region whose peers have never all held the same checksum; empty if there is
  /// none. Regions are tracked separately because PD may keep moving peers, so that they never all
  /// agree at once.
  public String findUncomparedRegion() {
    var services = cluster.pd().leaderServices();
    if (services == null) {
      return "PD has no leader";
    }
    return services.driver().scan(KeyRange.ALL, 0).stream()
        .map(RegionInfo::region)
        .filter(region -> !isCompared(region))
        .findFirst()
        .map(region -> "region " + region)
        .orElse("");
  }

  private boolean isCompared(Region region) {
    if (compared.contains(region.id())) {
      return true;
    }
    var taken = checksums.get(region.id());
    if (taken == null) {
      return false;
    }
    var newest = taken.lastEntry().getValue();
    for (var peer : region.peers()) {
      var node = cluster.nodeOf(peer.store());
      var store = node == null ? null : node.store();
      if (store == null
          || store.inspection().checksums(region.id()).stream().noneMatch(newest::equals)) {
        return false;
      }
    }
    compared.add(region.id());
    return true;
  }

  /// Without a tombstone, a late message could recreate a peer that has forgotten its votes and its
  /// log. A crash may lose unflushed states, so only those of one process are compared.
  private void checkTombstones(StoreNode node, List<LocalPeerState> states) {
    if (node.store() == null) {
      return;
    }
    var regions = new TreeSet<Long>();
    states.forEach(state -> regions.add(state.region().id()));
    var before =
        storedRegions.put(node.machine().name(), new StoredRegions(node.memory(), regions));
    if (before != null && before.engine() == node.memory() && !regions.containsAll(before.ids())) {
      cluster.reportViolation(
          "a destroyed peer leaves a tombstone",
          "%s had states of regions %s, and now of %s"
              .formatted(node.machine().name(), before.ids(), regions));
    }
  }

  private void compareLogs() {
    var logs = new ArrayList<RaftLog>();
    var names = new ArrayList<String>();
    for (var node : cluster.stores()) {
      var log = node.log();
      if (node.isRunning() && log != null) {
        logs.add(log);
        names.add(node.machine().name());
      }
    }
    for (int a = 0; a < logs.size(); a++) {
      for (int b = a + 1; b < logs.size(); b++) {
        compare(logs.get(a), names.get(a), logs.get(b), names.get(b));
      }
    }
  }

  private void compare(RaftLog one, String oneName, RaftLog other, String otherName) {
    for (long region : one.groups()) {
      if (!other.groups().contains(region)) {
        continue;
      }
      long committed = Math.min(one.hardState(region).commit(), other.hardState(region).commit());
      long to = Math.min(committed, Math.min(one.lastIndex(region), other.lastIndex(region)));
      long from = Math.max(one.truncatedIndex(region), other.truncatedIndex(region)) + 1;
      if (to >= from && one.term(region, to) != other.term(region, to)) {
        cluster.reportViolation(
            "logs match",
            "committed entry %d of region %d has term %d on %s and %d on %s"
                .formatted(
                    to, region, one.term(region, to), oneName, other.term(region, to), otherName));
      }
    }
  }

  public boolean isConverged() {
    return convergenceProblem().isEmpty();
  }

  /// Describes why the cluster has not converged; empty if it has.
  public String convergenceProblem() {
    return new ConvergenceChecker(cluster).findProblem();
  }

  /// PD's view of the cluster, one line per store, Region and operator.
  public List<String> describePdState() {
    return new ConvergenceChecker(cluster).describePdState();
  }

  /// Checks that every key belongs to exactly one Region, both in PD and among the stores' newest
  /// Region metadata. Call it only after convergence.
  public void checkKeySpaceCoverage() {
    var services = cluster.pd().leaderServices();
    if (services != null) {
      var ranges = new ArrayList<KeyRange>();
      services.driver().scan(KeyRange.ALL, 0).forEach(info -> ranges.add(info.region().range()));
      checkCoverage("PD", ranges);
    }
    var newest = new TreeMap<Long, LocalPeerState>();
    for (var node : cluster.stores()) {
      for (var state : LocalStateStorage.allPeers(node.memory())) {
        if (state.phase() == LocalPeerState.Phase.NORMAL) {
          newest.merge(
              state.region().id(),
              state,
              (known, found) ->
                  known.region().epoch().isOlderThan(found.region().epoch()) ? found : known);
        }
      }
    }
    var ranges = new ArrayList<KeyRange>();
    newest.values().stream()
        .map(state -> state.region().range())
        .sorted((a, b) -> a.start().compareTo(b.start()))
        .forEach(ranges::add);
    checkCoverage("stores", ranges);
  }

  private void checkCoverage(String source, List<KeyRange> ranges) {
    if (!RangeCoverage.rangesCoverKeySpace(ranges)) {
      cluster.reportViolation(
          "every key belongs to one Region", source + ": gap or overlap in " + ranges);
    }
  }

  /// A digest of a replica's Region and data.
  private static long digest(MemoryEngine engine, Region region) {
    long digest = region.hashCode();
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
      digest = digest * 31 + engine.digest(family, DataKeys.encode(region.range()));
    }
    return digest;
  }
}
