package dev.cairn.pd.tolerance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.MemberLabels;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionHeartbeatResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A PD leader whose members, stores and Regions the test describes. Labels are written as
/// `key=value`, and a Region's peers as store ids, such as `1 2 3L`: `L` marks a learner, `+` an
/// incoming voter, `-` a demoting voter, `P` a pending peer and `D` a down peer.
final class PlacedCluster {
  final Set<Long> silentStores = new HashSet<>();
  final Set<String> silentMembers = new HashSet<>();
  final Map<Long, StoreStats> stats = new HashMap<>();
  final MapMetaStore meta = new MapMetaStore();
  PlacementDriver driver;

  private final ManualClock clock = new ManualClock();
  private FaultToleranceMonitor monitor;
  private long version = 1;

  PlacedCluster() {
    becomeLeader();
  }

  void failOver() {
    driver.save();
    becomeLeader();
  }

  private void becomeLeader() {
    driver =
        new PlacementDriver(
            meta, clock, new IdAllocator(meta), ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
    monitor =
        new FaultToleranceMonitor(
            clock,
            driver,
            HealthConfig.DEFAULT,
            new Membership(meta, 1, () -> 1),
            member -> !silentMembers.contains(member.name()));
  }

  /// Adds or changes the member `pd<id>`.
  void member(long id, String host, String... labels) {
    var member =
        new Member(
            id,
            "pd" + id,
            List.of("http://" + host + ":2380"),
            List.of("http://" + host + ":2379"),
            0);
    meta.apply(
        new MetaBatch()
            .put(MetaKeys.member(id), member.encode())
            .put(MetaKeys.memberLabels(id), MemberLabels.encode(parse(labels))));
  }

  /// Registers a store, or restarts it with these labels.
  void store(long id, String host, String... labels) {
    var list = new ArrayList<StoreMeta.Label>();
    parse(labels).forEach((key, value) -> list.add(new StoreMeta.Label(key, value)));
    var store =
        new StoreMeta(
            id,
            host + ":" + (20160 + id),
            new StoreMeta.Endpoints("", ""),
            new StoreMeta.Build("8.5.0", "", ""),
            list,
            0,
            StoreMeta.State.UP,
            false,
            0);
    if (driver.isBootstrapped()) {
      assertThat(driver.putStore(store, StoreSettings.UNKNOWN))
          .isInstanceOf(PutStoreResult.Accepted.class);
    } else {
      var peer = new Peer(9, id, Peer.Role.VOTER);
      driver.bootstrap(
          store,
          new Region(10, KeyRange.ALL, new Epoch(1, 1), List.of(peer)),
          StoreSettings.UNKNOWN);
    }
  }

  private static Map<String, String> parse(String... labels) {
    var parsed = new TreeMap<String, String>();
    for (var label : labels) {
      parsed.put(label.substring(0, label.indexOf('=')), label.substring(label.indexOf('=') + 1));
    }
    return parsed;
  }

  /// Reports Regions 10, 11 and so on, which cover all keys. Each is led by its first peer.
  void regions(String... peers) {
    version++;
    for (int i = 0; i < peers.length; i++) {
      var end = i == peers.length - 1 ? Key.EMPTY : bound(i + 1);
      report(10 + i, new KeyRange(i == 0 ? Key.EMPTY : bound(i), end), peers[i]);
    }
  }

  private static Key bound(int index) {
    return Key.of(Integer.toString(1_000_000 + index));
  }

  void report(long id, KeyRange range, String description) {
    var peers = new ArrayList<Peer>();
    var pending = new ArrayList<Peer>();
    var down = new ArrayList<RegionInfo.DownPeer>();
    for (var word : description.split(" ", -1)) {
      long store = Long.parseLong(word.substring(0, 1));
      var mark = word.substring(1);
      var peer = new Peer(id * 10 + store, store, role(mark));
      peers.add(peer);
      if (mark.equals("P")) {
        pending.add(peer);
      } else if (mark.equals("D")) {
        down.add(new RegionInfo.DownPeer(peer, 600));
      }
    }
    var region = new Region(id, range, new Epoch(version, version), peers);
    var info = new RegionInfo(region, peers.getFirst(), 6, pending, down, RegionInfo.Traffic.NONE);
    assertThat(driver.regionHeartbeat(info)).isInstanceOf(RegionHeartbeatResult.Accepted.class);
  }

  private static Peer.Role role(String mark) {
    return switch (mark) {
      case "L" -> Peer.Role.LEARNER;
      case "+" -> Peer.Role.INCOMING_VOTER;
      case "-" -> Peer.Role.DEMOTING_VOTER;
      default -> Peer.Role.VOTER;
    };
  }

  void configure(String key, String value) {
    driver.withCoordinator(scheduling -> {
      scheduling.settings().update(Map.of(key, value));
      return true;
    });
  }

  /// The answer after some time, at whose end the stores that are not silent send a heartbeat.
  FaultTolerance after(int seconds) {
    clock.advance(Duration.ofSeconds(seconds));
    for (var store : driver.stores()) {
      if (!silentStores.contains(store.id())) {
        driver.storeHeartbeat(store.id(), stats.getOrDefault(store.id(), StoreStats.NONE), null);
      }
    }
    return monitor.get();
  }

  FaultTolerance tolerance() {
    return after(1);
  }
}
