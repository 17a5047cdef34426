package dev.cairn.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.Future;
import kvproto.logbackuppb.FlushEvent;
import kvproto.logbackuppb.FlushNowRequest;
import kvproto.logbackuppb.FlushNowResponse;
import kvproto.logbackuppb.FlushResult;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.LogBackupGrpc;
import kvproto.logbackuppb.RegionIdentity;
import kvproto.logbackuppb.SubscribeFlushEventRequest;
import kvproto.logbackuppb.SubscribeFlushEventResponse;
import kvproto.metapb.Region;

/// Checks `logbackup.LogBackup` on the leader of one Region, which must not change meanwhile.
final class StoreFlushes {
  private static final int CALLERS = 12;
  private static final long UNKNOWN_REGION = 1L << 40;
  private static final String FLUSHES = "cairn_log_backup_flushes_total";
  private static final String WAITERS = "cairn_log_backup_force_flush_waiters";

  private final Member store;
  private final Region region;
  private final ManagedChannel channel;

  StoreFlushes(RealCluster cluster, ByteString key) {
    store = cluster.awaitLeader(key);
    region = cluster.pdView().region(key).getRegion();
    channel = cluster.channels().to(store.address());
  }

  void assertCallersShareOneFlushAfterTheRunningOne(Destination destination) throws IOException {
    // The initial scans are over after this, so the next call starts a flush at once.
    assertSucceeds(flushNow());
    awaitWaiters(0);
    double before = store.metric(FLUSHES);

    destination.holdFlushes();
    var running = flushNow();
    awaitWaiters(1);
    var callers = new ArrayList<Future<FlushNowResponse>>();
    for (int i = 0; i < CALLERS; i++) {
      callers.add(flushNow());
    }
    awaitWaiters(1 + CALLERS);
    assertThat(running).isNotDone();
    assertThat(callers).noneMatch(Future::isDone);
    destination.releaseFlushes(store, running);

    assertSucceeds(running);
    callers.forEach(StoreFlushes::assertSucceeds);
    assertThat(store.metric(FLUSHES) - before).as("flushes").isEqualTo(2);
  }

  /// Needs an earlier flush, and a load that leaves no lock for long.
  void assertCheckpointsAreServed() {
    try (var subscription = Context.current().withCancellation()) {
      var outer = subscription.attach();
      try {
        var events = stub().subscribeFlushEvent(SubscribeFlushEventRequest.getDefaultInstance());
        long current = checkpoint(events.next());
        assertThat(current).isPositive();
        assertLastFlushTs(current);

        RealCluster.awaiting("an event with a later checkpoint")
            .until(() -> {
              assertSucceeds(flushNow());
              return checkpoint(events.next()) > current;
            });
      } finally {
        subscription.detach(outer);
      }
    }
  }

  private long checkpoint(SubscribeFlushEventResponse response) {
    return response.getEventsList().stream()
        .filter(event -> event.getStartKey().equals(region.getStartKey()))
        .filter(event -> event.getEndKey().equals(region.getEndKey()))
        .mapToLong(FlushEvent::getCheckpoint)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no event for " + region + " in " + response));
  }

  private void assertLastFlushTs(long expected) {
    long version = region.getRegionEpoch().getVersion();
    var known = RegionIdentity.newBuilder().setId(region.getId()).setEpochVersion(version).build();
    var request =
        GetLastFlushTSOfRegionRequest.newBuilder()
            .addRegions(known)
            .addRegions(known.toBuilder().setEpochVersion(version - 1))
            .addRegions(known.toBuilder().setId(UNKNOWN_REGION));
    assertThat(stub().getLastFlushTSOfRegion(request.build()).getCheckpointsList())
        .satisfiesExactly(
            current -> {
              assertThat(current.hasErr()).isFalse();
              assertThat(current.getCheckpoint()).isEqualTo(expected);
            },
            stale -> assertThat(stale.getErr().hasEpochNotMatch()).isTrue(),
            unknown -> assertThat(unknown.getErr().hasNotLeader()).isTrue());
  }

  private LogBackupGrpc.LogBackupBlockingStub stub() {
    return LogBackupGrpc.newBlockingStub(channel).withDeadlineAfter(RealCluster.DEADLINE);
  }

  private Future<FlushNowResponse> flushNow() {
    return LogBackupGrpc.newFutureStub(channel)
        .withDeadlineAfter(RealCluster.DEADLINE)
        .flushNow(FlushNowRequest.getDefaultInstance());
  }

  private void awaitWaiters(int count) {
    RealCluster.awaiting(count + " callers wait for a flush")
        .until(() -> (int) store.metric(WAITERS) == count);
  }

  private static void assertSucceeds(Future<FlushNowResponse> call) {
    assertThat(Futures.getUnchecked(call).getResultsList())
        .containsExactly(FlushResult.newBuilder().setTaskName("log").setSuccess(true).build());
  }
}
