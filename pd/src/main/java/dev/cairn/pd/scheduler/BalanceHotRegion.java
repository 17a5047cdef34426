package dev.cairn.pd.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.hot.Rates;
import dev.cairn.pd.operator.Operator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Balances hot Regions (see [dev.cairn.pd.hot.HotRegions]), cycling through write peers, write
/// leaders and read leaders.
///
/// A Region moves from a store above the average load to one below it, provided the source still
/// has at least the target's byte rate afterwards and the key rate gets no worse. The Region
/// therefore never moves back. One Region moves at a time, so that its effect is seen before the
/// next is chosen. (Upstream ranks moves by more dimensions and also swaps Regions.)
final class BalanceHotRegion implements Search {
  private static final int CANDIDATES_MAX = 1000;

  private final LiveSettings<HotSettings> settings;
  private int turn;

  BalanceHotRegion(LiveSettings<HotSettings> settings) {
    this.settings = settings;
  }

  /// The kind of load to balance.
  private enum Load {
    WRITE_PEER("move-hot-write-peer"),
    WRITE_LEADER("transfer-hot-write-leader"),
    READ_LEADER("transfer-hot-read-leader");

    private final String description;

    Load(String description) {
      this.description = description;
    }

    double bytes(Rates rates) {
      return this == READ_LEADER ? rates.readBytes() : rates.writtenBytes();
    }

    double keys(Rates rates) {
      return this == READ_LEADER ? rates.readKeys() : rates.writtenKeys();
    }

    /// The byte rate of the other kind, which moves along with the leader.
    double otherBytes(Rates rates) {
      return switch (this) {
        case WRITE_PEER -> 0;
        case WRITE_LEADER -> rates.readBytes();
        case READ_LEADER -> rates.writtenBytes();
      };
    }

    boolean isOn(RegionInfo region, Peer peer) {
      return this == WRITE_PEER || region.isLeader(peer);
    }

    boolean concerns(Rates rates) {
      return this == READ_LEADER ? rates.isReadMuch() : rates.isWrittenMuch();
    }
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    var rates = view.hot();
    if (rates.isEmpty() || rates.keySet().stream().anyMatch(view::isBusy)) {
      return null;
    }
    for (int i = 0; i < Load.values().length; i++) {
      turn = (turn + 1) % Load.values().length;
      var operator = new Look(view, Load.values()[turn], settings.get(), rates).find();
      if (operator != null) {
        return operator;
      }
    }
    return null;
  }

  /// One search for a move that balances one kind of load.
  private static final class Look {
    private final ClusterView view;
    private final Load load;
    private final HotSettings settings;
    private final Map<Long, Double> bytes = new HashMap<>();
    private final Map<Long, Double> keys = new HashMap<>();
    private final Map<Long, Double> others = new HashMap<>();
    private final List<Candidate> candidates = new ArrayList<>();

    private record Candidate(RegionInfo region, double bytes, double keys, double other) {}

    Look(ClusterView view, Load load, HotSettings settings, Map<Long, Rates> rates) {
      this.view = view;
      this.load = load;
      this.settings = settings;
      for (Store store : view.stores()) {
        if (store.condition() == Store.Condition.UP) {
          bytes.put(store.id(), 0.0);
          keys.put(store.id(), 0.0);
        }
      }
      rates.forEach((id, rate) -> {
        var region = view.region(id);
        if (region != null) {
          var leader = region.leader();
          if (leader != null) {
            others.merge(leader.store(), load.otherBytes(rate), Double::sum);
          }
          if (load.concerns(rate)) {
            add(region, rate);
          }
        }
      });
      candidates.sort(
          Comparator.comparingDouble((Candidate one) -> -one.bytes)
              .thenComparingLong(one -> one.region.id()));
    }

    private void add(RegionInfo region, Rates rate) {
      double ofBytes = load.bytes(rate);
      double ofKeys = load.keys(rate);
      candidates.add(new Candidate(region, ofBytes, ofKeys, load.otherBytes(rate)));
      for (Peer peer : region.region().peers()) {
        if (load.isOn(region, peer)) {
          bytes.computeIfPresent(peer.store(), (_, sum) -> sum + ofBytes);
          keys.computeIfPresent(peer.store(), (_, sum) -> sum + ofKeys);
        }
      }
    }

    @Nullable Operator find() {
      double share = bytes.values().stream().mapToDouble(Double::doubleValue).average().orElse(0);
      var rising =
          bytes.keySet().stream()
              .sorted(
                  Comparator.comparingDouble((Long store) -> of(bytes, store))
                      .thenComparing(Comparator.naturalOrder()))
              .toList();
      for (long source : rising.reversed()) {
        if (of(bytes, source) <= share * settings.srcToleranceRatio()) {
          return null;
        }
        for (var one : candidates.subList(0, Math.min(CANDIDATES_MAX, candidates.size()))) {
          var peer = one.region.region().peerOn(source);
          if (peer == null || !load.isOn(one.region, peer) || !view.isFree(one.region)) {
            continue;
          }
          for (long target : rising) {
            if (of(bytes, target) * settings.dstToleranceRatio() >= share) {
              break;
            }
            if (helps(one, source, target) && canGo(one.region, source, target)) {
              return operator(one.region, peer, target);
            }
          }
        }
      }
      return null;
    }

    private static double of(Map<Long, Double> sums, long store) {
      return sums.getOrDefault(store, 0.0);
    }

    private boolean helps(Candidate one, long source, long target) {
      boolean byBytes =
          one.bytes > 0 && of(bytes, source) - one.bytes >= of(bytes, target) + one.bytes;
      double before = Math.max(of(keys, source), of(keys, target));
      // Reads and writes move with the same leader, so balancing one must not unbalance the other.
      boolean spoils = one.other > 0 && of(others, source) - one.other < of(others, target);
      return byBytes && !spoils && of(keys, target) + one.keys <= before;
    }

    private boolean canGo(RegionInfo region, long source, long target) {
      var there = region.region().peerOn(target);
      var from = view.store(source);
      var store = view.store(target);
      return load == Load.WRITE_PEER
          ? there == null
              && store != null
              && view.takesReplicas(store)
              && !view.isEvicted(store)
              && view.mayMove(region, source, target)
          : there != null
              && from != null
              && view.givesLeaders(from)
              && Moves.canLead(view, region, there);
    }

    private Operator operator(RegionInfo region, Peer from, long target) {
      return load == Load.WRITE_PEER
          ? Moves.replica(view, region, from, target, Operator.Kind.HOT_REGION, load.description)
          : Moves.leader(region, target, Operator.Kind.HOT_REGION, load.description);
    }
  }
}
