package dev.cairn.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.store.message.RegionObserver;
import dev.cairn.store.message.RegionObserver.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests claims, and the events that observers receive.
final class RegionMapTest {
  private static final Peer SELF = new Peer(2, 12, Peer.Role.VOTER);
  private static final Peer OTHER = new Peer(3, 13, Peer.Role.VOTER);

  private final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  private final Loop loop = SystemEnv.create().loops().open("observer", _ -> {});
  private final RegionMap regions = new RegionMap();
  private final List<Event> events = new ArrayList<>();
  private final RegionObserver observer = (event, _) -> events.add(event);
  private ReadDelegate.DataHandle data = newData();

  @AfterEach
  void close() {
    loop.close();
    engine.close();
  }

  private ReadDelegate.DataHandle newData() {
    return new ReadDelegate.DataHandle(engine, new Lease(100), () -> 0, () -> GcSafePoints.NONE);
  }

  private void publish(long version, long term, Peer leader) {
    var region = new Region(1, KeyRange.ALL, new Epoch(1, version), List.of(SELF, OTHER));
    var role = new ReadDelegate.PeerRole(SELF, term, leader, true, 0);
    regions.put(new ReadDelegate(region, role, data));
  }

  /// The events since the last call.
  private List<Event> takeEvents() {
    return CompletableFuture.supplyAsync(
            () -> {
              var taken = List.copyOf(events);
              events.clear();
              return taken;
            },
            loop::execute)
        .join();
  }

  @Test
  void aSnapshotKeepsItsClaimUntilThePeerPublishesThatRange() {
    var left = new KeyRange(Key.EMPTY, Key.of("m"));
    var right = new KeyRange(Key.of("m"), Key.EMPTY);
    var role = new ReadDelegate.PeerRole(SELF, 5, OTHER, true, 0);
    var old = new ReadDelegate(new Region(1, right, new Epoch(1, 1), List.of(SELF)), role, data);
    var other = new Region(2, left, new Epoch(1, 3), List.of());
    regions.put(old);
    regions.claim(new Region(1, KeyRange.ALL, new Epoch(1, 2), List.of(SELF)));

    regions.put(old);
    assertThat(regions.tryClaim(other, List.of())).isFalse();

    publish(2, 5, OTHER);
    regions.put(new ReadDelegate(new Region(1, right, new Epoch(1, 3), List.of(SELF)), role, data));
    assertThat(regions.tryClaim(other, List.of())).isTrue();
  }

  @Test
  void aNewObserverIsToldOfTheRegionsLedHere() {
    publish(1, 5, SELF);
    regions.addObserver(observer, loop);

    assertThat(takeEvents()).containsExactly(Event.LEADER_GAINED);
  }

  @Test
  void anUnchangedPeerAndAChangeOfTheRemoteLeaderCauseNoEvent() {
    publish(1, 5, OTHER);
    regions.addObserver(observer, loop);
    publish(1, 5, OTHER);
    publish(1, 6, OTHER);

    assertThat(takeEvents()).isEmpty();
  }

  @Test
  void aNewTermEndsOneLeadershipAndBeginsAnother() {
    regions.addObserver(observer, loop);
    publish(1, 5, SELF);
    assertThat(takeEvents()).containsExactly(Event.REGION_CHANGED, Event.LEADER_GAINED);

    publish(2, 6, SELF);
    assertThat(takeEvents())
        .containsExactly(Event.LEADER_LOST, Event.REGION_CHANGED, Event.LEADER_GAINED);
  }

  @Test
  void aSnapshotChangesTheRegionEvenWithTheSameEpoch() {
    publish(1, 5, OTHER);
    regions.addObserver(observer, loop);
    data = newData();
    publish(1, 5, OTHER);

    assertThat(takeEvents()).containsExactly(Event.REGION_CHANGED);
  }

  @Test
  void aDestroyedLeaderLosesItsLeadershipFirst() {
    publish(1, 5, SELF);
    regions.addObserver(observer, loop);
    regions.remove(1);
    regions.remove(1);

    assertThat(takeEvents())
        .containsExactly(Event.LEADER_GAINED, Event.LEADER_LOST, Event.PEER_DESTROYED);
  }

  @Test
  void aRemovedObserverIsToldNothing() {
    regions.addObserver(observer, loop);
    regions.removeObserver(observer);
    publish(1, 5, SELF);

    assertThat(takeEvents()).isEmpty();
  }
}
