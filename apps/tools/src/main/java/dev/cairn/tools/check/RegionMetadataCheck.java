package dev.cairn.tools.check;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.tools.check.ClusterView.PdRegion;
import dev.cairn.tools.check.ClusterView.PeerView;
import dev.cairn.tools.check.ClusterView.StoreView;
import dev.cairn.tools.check.Problem.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.raft_serverpb.PeerState;
import org.jspecify.annotations.Nullable;

/// Checks Region metadata in PD against the stores: each key is in exactly one Region, both in PD
/// and among leaders; every peer is where PD expects it, with the same metadata; and there are no
/// stale peers.
///
/// A view is not atomic, so a finding may be transient. Single use, from one thread.
final class RegionMetadataCheck {
  private final ClusterView view;
  private final List<Problem> problems = new ArrayList<>();
  private final Map<Long, Region> leaderRegions = new HashMap<>();

  private RegionMetadataCheck(ClusterView view) {
    this.view = view;
  }

  /// Returns the inconsistencies in `view`.
  ///
  /// @param allRegions whether the view has all Regions, which must then cover the key space
  static List<Problem> problems(ClusterView view, boolean allRegions) {
    var check = new RegionMetadataCheck(view);
    check.run(allRegions);
    return check.problems;
  }

  private void run(boolean allRegions) {
    for (var store : view.stores().values()) {
      if (store.error() != null) {
        addProblem(Kind.STORE_SILENT, 0, store.id(), view.name(store.id()) + ": " + store.error());
      }
    }
    if (allRegions) {
      checkCoverage(
          view.regions().stream().map(PdRegion::region).toList(), Kind.PD_GAP, Kind.PD_OVERLAP);
    }
    view.regions().forEach(this::region);
    view.stores().values().forEach(this::checkStalePeers);
    if (allRegions) {
      checkLeaderCoverage();
    }
  }

  private void addProblem(Kind kind, long region, long store, String what) {
    problems.add(new Problem(kind, region, store, what));
  }

  // Key space coverage

  private void checkCoverage(List<Region> ordered, Kind gap, Kind overlap) {
    @Nullable Region before = null;
    var covered = Key.EMPTY;
    boolean toTheEnd = false;
    for (var region : ordered) {
      var start = region.range().start();
      if (before != null && (toTheEnd || start.compareTo(covered) < 0)) {
        reportOverlap(overlap, before, region);
      } else if (start.compareTo(covered) > 0) {
        reportGap(gap, before, covered, region, start);
      }
      if (!toTheEnd
          && (region.range().end().isEmpty() || region.range().end().compareTo(covered) > 0)) {
        before = region;
        covered = region.range().end();
        toTheEnd = covered.isEmpty();
      }
    }
    if (!toTheEnd) {
      reportGap(gap, before, covered, null, Key.EMPTY);
    }
  }

  private void reportGap(
      Kind kind, @Nullable Region before, Key from, @Nullable Region after, Key to) {
    var neighbours =
        before == null && after == null
            ? "there is no Region"
            : "after " + nameOf(before, "nothing") + ", before " + nameOf(after, "nothing");
    var who = kind == Kind.PD_GAP ? "PD has no Region for " : "no leader serves ";
    long region = after != null ? after.id() : before != null ? before.id() : 0;
    addProblem(kind, region, 0, who + RangeText.of(from, to) + " (" + neighbours + ")");
  }

  private static String nameOf(@Nullable Region region, String otherwise) {
    return region == null ? otherwise : "Region " + region.id();
  }

  private void reportOverlap(Kind kind, Region first, Region second) {
    var end =
        second.range().end().isEmpty()
                || (!first.range().end().isEmpty()
                    && first.range().end().compareTo(second.range().end()) < 0)
            ? first.range().end()
            : second.range().end();
    var who = kind == Kind.PD_OVERLAP ? "in PD" : "among leaders,";
    addProblem(
        kind,
        second.id(),
        0,
        "%s Region %d (epoch %s) and Region %d (epoch %s) overlap in %s"
            .formatted(
                who,
                first.id(),
                epoch(first),
                second.id(),
                epoch(second),
                RangeText.of(second.range().start(), end)));
  }

  /// Uses PD's metadata for a Region without a leader, which is reported separately.
  private void checkLeaderCoverage() {
    var byId = new HashMap<Long, Region>();
    view.regions().forEach(pdRegion -> byId.put(pdRegion.region().id(), pdRegion.region()));
    byId.putAll(leaderRegions);
    var ordered = new ArrayList<>(byId.values());
    ordered.sort(Comparator.comparing(region -> region.range().start()));
    checkCoverage(ordered, Kind.LEADERS_GAP, Kind.LEADERS_OVERLAP);
  }

  // Peers known to PD

  private void region(PdRegion pdRegion) {
    var region = pdRegion.region();
    for (var peer : region.peers()) {
      if (!view.stores().containsKey(peer.store())) {
        addProblem(
            Kind.STORE_UNKNOWN,
            region.id(),
            peer.store(),
            "Region %d has peer %d on store %d, which PD does not know"
                .formatted(region.id(), peer.id(), peer.store()));
      } else if (view.hasResponded(peer.store())) {
        peer(region, peer, view.peer(peer.store(), region.id()));
      }
    }
    leader(pdRegion);
  }

  private void peer(Region region, Peer peer, @Nullable PeerView local) {
    var where = "Region %d, %s: ".formatted(region.id(), view.name(peer.store()));
    if (local == null) {
      addProblem(
          Kind.PEER_MISSING,
          region.id(),
          peer.store(),
          where + "PD expects peer " + peer.id() + ", which is missing");
    } else if (local.id() != 0 && local.id() != peer.id()) {
      addProblem(
          Kind.PEER_OTHER,
          region.id(),
          peer.store(),
          where + "PD expects peer " + peer.id() + ", but found peer " + local.id());
    } else if (local.region() == null) {
      addProblem(
          Kind.PEER_WITHOUT_DATA,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " has no data yet");
    } else if (local.state() != PeerState.Normal) {
      addProblem(
          Kind.PEER_UNSETTLED,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " is in state " + local.state());
    } else if (local.properties().peer() == 0) {
      addProblem(
          Kind.PEER_NOT_AT_WORK,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " has data but is not running");
    } else {
      compareMetadata(region, peer, local.region(), where);
    }
  }

  private void compareMetadata(Region pd, Peer peer, Region local, String where) {
    if (local.equals(pd)) {
      return;
    }
    if (pd.epoch().isOlderThan(local.epoch())) {
      addProblem(
          Kind.PD_BEHIND,
          pd.id(),
          peer.store(),
          where + "is at epoch " + epoch(local) + ", PD at " + epoch(pd));
    } else if (local.epoch().isOlderThan(pd.epoch())) {
      addProblem(
          Kind.PEER_BEHIND,
          pd.id(),
          peer.store(),
          where + "is at epoch " + epoch(local) + ", PD at " + epoch(pd));
    } else {
      addProblem(
          Kind.PEER_DIFFERENT,
          pd.id(),
          peer.store(),
          where
              + "at epoch %s it has %s and peers %s, PD has %s and peers %s"
                  .formatted(
                      epoch(pd),
                      RangeText.of(local.range()),
                      local.peers(),
                      RangeText.of(pd.range()),
                      pd.peers()));
    }
  }

  private static String epoch(Region region) {
    return "v%d c%d".formatted(region.epoch().version(), region.epoch().confVer());
  }

  // Leaders

  private record LeaderClaim(long store, PeerView peer) {}

  private void leader(PdRegion pdRegion) {
    long id = pdRegion.region().id();
    var claims = new ArrayList<LeaderClaim>();
    for (var store : view.stores().values()) {
      var peer = store.peers().get(id);
      if (peer != null && peer.isLeader()) {
        claims.add(new LeaderClaim(store.id(), peer));
      }
    }
    if (claims.isEmpty()) {
      addProblem(
          Kind.NO_LEADER,
          id,
          0,
          "Region %d (%s) has no leader%s"
              .formatted(
                  id,
                  RangeText.of(pdRegion.region().range()),
                  describeUnreachable(pdRegion.region())));
      return;
    }
    var newest =
        claims.stream()
            .max(Comparator.comparingLong(entry -> entry.peer().properties().term()))
            .orElseThrow();
    var described = newest.peer().region();
    if (described != null) {
      leaderRegions.put(id, described);
    }
    if (claims.size() > 1) {
      var who =
          claims.stream()
              .map(entry ->
                  "%s in term %d"
                      .formatted(view.name(entry.store()), entry.peer().properties().term()))
              .toList();
      addProblem(
          Kind.TWO_LEADERS, id, 0, "Region " + id + " is led by " + String.join(", and by ", who));
    }
    var reported = pdRegion.leader();
    if (reported == null || reported.id() != newest.peer().id()) {
      addProblem(
          Kind.PD_OLD_LEADER,
          id,
          newest.store(),
          "Region %d is led by %s, but PD has %s"
              .formatted(
                  id,
                  view.name(newest.store()),
                  reported == null ? "no leader" : view.name(reported.store())));
    }
  }

  private String describeUnreachable(Region region) {
    var unreachable =
        region.peers().stream()
            .map(Peer::store)
            .filter(store -> !view.hasResponded(store))
            .map(view::name)
            .toList();
    return unreachable.isEmpty()
        ? "; all its stores respond"
        : " on the stores that respond; unreachable: " + String.join(", ", unreachable);
  }

  // Peers unknown to PD

  private void checkStalePeers(StoreView store) {
    var byId = new HashMap<Long, Region>();
    view.regions().forEach(pdRegion -> byId.put(pdRegion.region().id(), pdRegion.region()));
    for (var entry : store.peers().entrySet()) {
      long id = entry.getKey();
      var pd = byId.get(id);
      var onStore = pd == null ? null : pd.peerOn(store.id());
      if (onStore == null) {
        checkStalePeers(store.id(), id, entry.getValue(), pd);
      }
    }
  }

  private void checkStalePeers(long store, long id, PeerView peer, @Nullable Region pd) {
    var local = peer.region();
    var data = local == null ? "without data" : "with " + RangeText.of(local.range());
    boolean newer =
        local != null && (pd == null || pd.epoch().isOlderThan(local.epoch())) && peer.isLeader();
    if (newer) {
      leaderRegions.putIfAbsent(id, local);
    }
    addProblem(
        newer ? Kind.PD_BEHIND : Kind.ORPHAN,
        id,
        store,
        "%s holds peer %d of Region %d, %s; PD %s"
            .formatted(
                view.name(store),
                peer.id(),
                id,
                data,
                pd == null ? "has no such Region" : "does not list that peer"));
  }
}
