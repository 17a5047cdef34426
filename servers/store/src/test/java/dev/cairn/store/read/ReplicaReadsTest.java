package dev.cairn.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupResolvedTs;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.config.StorageSettings;
import dev.cairn.store.disk.DiskUsageTracker;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

final class ReplicaReadsTest {
  private static final long APPLIED = 5;
  private static final long COMMITTED = 7;

  private final List<GroupMessage> sent = new ArrayList<>();

  private Transport transport() {
    return new Transport() {
      @Override
      public void send(GroupMessage message) {
        sent.add(message);
      }

      @Override
      public void flush() {}

      @Override
      public void sendSnapshot(
          GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {}
    };
  }

  /// Runs `scans` on a leader with this lease; it gets a function that publishes a resolved ts.
  private void withLeader(Lease lease, Consumer<LongConsumer> scans) {
    var env = SystemEnv.create();
    var leader = new Peer(2, 12, Peer.Role.VOTER);
    var follower = new Peer(3, 13, Peer.Role.VOTER);
    var region = new Region(1, KeyRange.ALL, new Epoch(4, 5), List.of(leader, follower));
    try (var engine = new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL)) {
      var regions = new RegionMap();
      var data = new ReadDelegate.DataHandle(engine, lease, () -> APPLIED, () -> GcSafePoints.NONE);
      var delegate =
          new ReadDelegate(region, new ReadDelegate.PeerRole(leader, 9, leader, true, 0), data);
      regions.put(delegate);
      var reads =
          new ReplicaReads(
              leader.store(),
              regions,
              transport(),
              new DiskUsageTracker(
                  leader.store(),
                  Settings.defaultsWith(
                      ConfigRecords.with(StorageSettings.DEFAULT, "reserve-space=0"))),
              env.clock(),
              new ReplicaReads.RaftState(_ -> false, _ -> COMMITTED));
      LongConsumer publish = ts -> reads.publishResolvedTs(Map.<RegionView, Long>of(delegate, ts));
      // The first call only confirms leadership.
      publish.accept(100);
      scans.accept(publish);
    }
  }

  /// An entry is visible in the engine just before it counts as applied. The leader may thus see a
  /// lock gone while a replica still lacks the commit, and that replica must not advance its safe
  /// ts (`cairn sim --seed 73003617 --seconds 30 --workload txn`).
  @Test
  void resolvedTsRequiresEveryEntryThatTheLockScanMayHaveSeen() {
    var lease = new Lease(1);
    lease.renewIndefinitely();
    withLeader(lease, publish -> publish.accept(200));
    assertSentOnly(200);
  }

  @Test
  void withoutALeaseAResolvedTsWaitsForALaterHeartbeat() {
    var clock = SystemEnv.create().clock();
    var lease = new Lease(1);
    lease.renew(clock.monotonicNanos() - 2);
    withLeader(
        lease,
        publish -> {
          publish.accept(200);
          publish.accept(300);
          assertThat(sent).isEmpty();
          long sentAt = clock.monotonicNanos() + 1;
          while (clock.monotonicNanos() - sentAt < 0) {
            Thread.onSpinWait();
          }
          lease.renew(sentAt - 1);
          publish.accept(400);
        });
    assertSentOnly(300);
  }

  private void assertSentOnly(long resolvedTs) {
    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            GroupMessage.ResolvedTs.class,
            message ->
                assertThat(message.groups())
                    .containsExactly(new GroupResolvedTs(1, 5, COMMITTED, resolvedTs, 0)));
  }
}
