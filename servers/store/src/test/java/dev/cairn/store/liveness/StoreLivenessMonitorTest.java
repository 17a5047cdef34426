package dev.cairn.store.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Store 1 leads one Region, which has a follower on store 2.
final class StoreLivenessMonitorTest {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration REGION_HEARTBEAT = Duration.ofSeconds(10);
  private static final long REGION = 7;

  private final ManualLoop loop = new ManualLoop();
  private final List<Long> downStores = new ArrayList<>();
  private final List<Long> heartbeats = new ArrayList<>();

  StoreLivenessMonitorTest() {
    var self = new Peer(11, 1, Peer.Role.VOTER);
    var region =
        new Region(
            REGION, KeyRange.ALL, new Epoch(1, 1), List.of(self, new Peer(12, 2, Peer.Role.VOTER)));
    var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
    var data = new ReadDelegate.DataHandle(engine, new Lease(1), () -> 0, () -> GcSafePoints.NONE);
    var regions = new RegionMap();
    regions.put(new ReadDelegate(region, new ReadDelegate.PeerRole(self, 1, self, true, 0), data));
    var intervals =
        new StoreLivenessMonitor.Intervals(
            INTERVAL, TIMEOUT, REGION_HEARTBEAT, Duration.ofHours(1));
    var recorder = new Recorder();
    new StoreLivenessMonitor(1, loop.clock(), loop, regions, recorder, intervals, recorder).start();
    loop.runReady();
  }

  @Test
  void aClockJumpDoesNotShortenTheTimeoutOfAStore() {
    loop.clock().advanceMonotonic(Duration.ofMinutes(1));
    loop.advance(TIMEOUT.minus(INTERVAL));
    assertThat(downStores).isEmpty();
    loop.advance(INTERVAL);
    assertThat(downStores).containsExactly(2L);
  }

  @Test
  void heartbeatsAreRepeatedForARegionThatGetsNoTicks() {
    loop.advance(REGION_HEARTBEAT.multipliedBy(2));
    assertThat(heartbeats).containsExactly(REGION, REGION);
  }

  private final class Recorder implements StoreLivenessMonitor.Callbacks, Transport {
    @Override
    public void onStoreDown(long store) {
      downStores.add(store);
    }

    @Override
    public void sendRegionHeartbeat(long region) {
      heartbeats.add(region);
    }

    @Override
    public StoreStatus ownStatus() {
      return StoreStatus.UNKNOWN;
    }

    @Override
    public void onMonitored(long store) {}

    @Override
    public void onStoreUp(long store) {}

    @Override
    public void checkStalePeer(long region) {}

    @Override
    public void flush() {}

    @Override
    public void send(GroupMessage message) {}

    @Override
    public void sendSnapshot(
        GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {}
  }
}
