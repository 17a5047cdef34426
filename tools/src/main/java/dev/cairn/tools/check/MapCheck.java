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
final class MapCheck {
  private final ClusterView view;
  private final List<Problem> problems = new ArrayList<>();
  private final Map<Long, Region> led = new HashMap<>();

  private MapCheck(ClusterView view) {
    this.view = view;
  }

  /// Returns the inconsistencies in `view`.
  ///
  /// @param whole whether the view has all Regions, which must then cover the key space
  static List<Problem> problems(ClusterView view, boolean whole) {
    var check = new MapCheck(view);
    check.run(whole);
    return check.problems;
  }

  private void run(boolean whole) {
    for (var store : view.stores().values()) {
      if (store.silence() != null) {
        found(Kind.STORE_SILENT, 0, store.id(), view.name(store.id()) + ": " + store.silence());
      }
    }
    if (whole) {
      cover(view.regions().stream().map(PdRegion::region).toList(), Kind.PD_GAP, Kind.PD_OVERLAP);
    }
    view.regions().forEach(this::region);
    view.stores().values().forEach(this::leftOver);
    if (whole) {
      coverOfLeaders();
    }
  }

  private void found(Kind kind, long region, long store, String what) {
    problems.add(new Problem(kind, region, store, what));
  }

  // Key space coverage

  private void cover(List<Region> ordered, Kind gap, Kind overlap) {
    @Nullable Region before = null;
    var covered = Key.EMPTY;
    boolean toTheEnd = false;
    for (var region : ordered) {
      var start = region.range().start();
      if (before != null && (toTheEnd || start.compareTo(covered) < 0)) {
        overlap(overlap, before, region);
      } else if (start.compareTo(covered) > 0) {
        gap(gap, before, covered, region, start);
      }
      if (!toTheEnd
          && (region.range().end().isEmpty() || region.range().end().compareTo(covered) > 0)) {
        before = region;
        covered = region.range().end();
        toTheEnd = covered.isEmpty();
      }
    }
    if (!toTheEnd) {
      gap(gap, before, covered, null, Key.EMPTY);
    }
  }

  private void gap(Kind kind, @Nullable Region before, Key from, @Nullable Region after, Key to) {
    var neighbours =
        before == null && after == null
            ? "there is no Region"
            : "after " + nameOf(before, "nothing") + ", before " + nameOf(after, "nothing");
    var who = kind == Kind.PD_GAP ? "PD has no Region for " : "no leader serves ";
    long region = after != null ? after.id() : before != null ? before.id() : 0;
    found(kind, region, 0, who + RangeText.of(from, to) + " (" + neighbours + ")");
  }

  private static String nameOf(@Nullable Region region, String otherwise) {
    return region == null ? otherwise : "Region " + region.id();
  }

  private void overlap(Kind kind, Region first, Region second) {
    var end =
        second.range().end().isEmpty()
                || (!first.range().end().isEmpty()
                    && first.range().end().compareTo(second.range().end()) < 0)
            ? first.range().end()
            : second.range().end();
    var who = kind == Kind.PD_OVERLAP ? "in PD" : "among leaders,";
    found(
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
  private void coverOfLeaders() {
    var byId = new HashMap<Long, Region>();
    view.regions().forEach(known -> byId.put(known.region().id(), known.region()));
    byId.putAll(led);
    var ordered = new ArrayList<>(byId.values());
    ordered.sort(Comparator.comparing(region -> region.range().start()));
    cover(ordered, Kind.LEADERS_GAP, Kind.LEADERS_OVERLAP);
  }

  // Peers known to PD

  private void region(PdRegion known) {
    var region = known.region();
    for (var peer : region.peers()) {
      if (!view.stores().containsKey(peer.store())) {
        found(
            Kind.STORE_UNKNOWN,
            region.id(),
            peer.store(),
            "Region %d has peer %d on store %d, which PD does not know"
                .formatted(region.id(), peer.id(), peer.store()));
      } else if (view.hasTold(peer.store())) {
        peer(region, peer, view.peer(peer.store(), region.id()));
      }
    }
    leader(known);
  }

  private void peer(Region region, Peer peer, @Nullable PeerView here) {
    var where = "Region %d, %s: ".formatted(region.id(), view.name(peer.store()));
    if (here == null) {
      found(
          Kind.PEER_MISSING,
          region.id(),
          peer.store(),
          where + "PD expects peer " + peer.id() + ", which is missing");
    } else if (here.id() != 0 && here.id() != peer.id()) {
      found(
          Kind.PEER_OTHER,
          region.id(),
          peer.store(),
          where + "PD expects peer " + peer.id() + ", but found peer " + here.id());
    } else if (here.region() == null) {
      found(
          Kind.PEER_WITHOUT_DATA,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " has no data yet");
    } else if (here.phase() != PeerState.Normal) {
      found(
          Kind.PEER_UNSETTLED,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " is in state " + here.phase());
    } else if (here.properties().peer() == 0) {
      found(
          Kind.PEER_NOT_AT_WORK,
          region.id(),
          peer.store(),
          where + "peer " + peer.id() + " has data but is not running");
    } else {
      describe(region, peer, here.region(), where);
    }
  }

  private void describe(Region pd, Peer peer, Region here, String where) {
    if (here.equals(pd)) {
      return;
    }
    if (pd.epoch().isOlderThan(here.epoch())) {
      found(
          Kind.PD_BEHIND,
          pd.id(),
          peer.store(),
          where + "is at epoch " + epoch(here) + ", PD at " + epoch(pd));
    } else if (here.epoch().isOlderThan(pd.epoch())) {
      found(
          Kind.PEER_BEHIND,
          pd.id(),
          peer.store(),
          where + "is at epoch " + epoch(here) + ", PD at " + epoch(pd));
    } else {
      found(
          Kind.PEER_DIFFERENT,
          pd.id(),
          peer.store(),
          where
              + "at epoch %s it has %s and peers %s, PD has %s and peers %s"
                  .formatted(
                      epoch(pd),
                      RangeText.of(here.range()),
                      here.peers(),
                      RangeText.of(pd.range()),
                      pd.peers()));
    }
  }

  private static String epoch(Region region) {
    return "v%d c%d".formatted(region.epoch().version(), region.epoch().confVer());
  }

  // Leaders

  private record Leading(long store, PeerView peer) {}

  private void leader(PdRegion known) {
    long id = known.region().id();
    var leading = new ArrayList<Leading>();
    for (var store : view.stores().values()) {
      var peer = store.peers().get(id);
      if (peer != null && peer.leads()) {
        leading.add(new Leading(store.id(), peer));
      }
    }
    if (leading.isEmpty()) {
      found(
          Kind.NO_LEADER,
          id,
          0,
          "Region %d (%s) has no leader%s"
              .formatted(id, RangeText.of(known.region().range()), unheard(known.region())));
      return;
    }
    var newest =
        leading.stream()
            .max(Comparator.comparingLong(one -> one.peer().properties().term()))
            .orElseThrow();
    var described = newest.peer().region();
    if (described != null) {
      led.put(id, described);
    }
    if (leading.size() > 1) {
      var who =
          leading.stream()
              .map(one ->
                  "%s in term %d".formatted(view.name(one.store()), one.peer().properties().term()))
              .toList();
      found(
          Kind.TWO_LEADERS, id, 0, "Region " + id + " is led by " + String.join(", and by ", who));
    }
    var reported = known.leader();
    if (reported == null || reported.id() != newest.peer().id()) {
      found(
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

  private String unheard(Region region) {
    var silent =
        region.peers().stream()
            .map(Peer::store)
            .filter(store -> !view.hasTold(store))
            .map(view::name)
            .toList();
    return silent.isEmpty()
        ? "; all its stores respond"
        : " on the stores that respond; unreachable: " + String.join(", ", silent);
  }

  // Peers unknown to PD

  private void leftOver(StoreView store) {
    var byId = new HashMap<Long, Region>();
    view.regions().forEach(known -> byId.put(known.region().id(), known.region()));
    for (var entry : store.peers().entrySet()) {
      long id = entry.getKey();
      var pd = byId.get(id);
      var onStore = pd == null ? null : pd.peerOn(store.id());
      if (onStore == null) {
        leftOver(store.id(), id, entry.getValue(), pd);
      }
    }
  }

  private void leftOver(long store, long id, PeerView peer, @Nullable Region pd) {
    var here = peer.region();
    var data = here == null ? "without data" : "with " + RangeText.of(here.range());
    boolean newer =
        here != null && (pd == null || pd.epoch().isOlderThan(here.epoch())) && peer.leads();
    if (newer) {
      led.putIfAbsent(id, here);
    }
    found(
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
