package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.RegionHeartbeats;
import dev.cairn.rpc.placement.RequestTotals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kvproto.metapb.Region;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.StoreStats;

/// A store without data that talks to PD as a real one does: it has its own connection and one
/// Region heartbeat stream, and reports all its leaders whenever that stream reopens. It ignores
/// operators. Thread-safe.
final class FakeStore implements RegionHeartbeats.Listener, AutoCloseable {
  private static final long CAPACITY = 4L << 40;
  private static final int BUSIEST_REGIONS = 16;
  private static final int LATENCY_BUCKET = 4;

  /// An invalid heartbeat. PD responds to it, which shows that it has processed all earlier ones.
  private static final RegionHeartbeatRequest BARRIER =
      RegionHeartbeatRequest.newBuilder().setRegion(Region.newBuilder().setId(1)).build();

  private final long id;
  private final long startNanos = System.nanoTime();
  private final FakeTopology topology;
  private final ClusterConnection cluster;
  private final Map<Integer, RegionHeartbeatRequest> cachedHeartbeats = new ConcurrentHashMap<>();
  private final CompletableFuture<RegionHeartbeats> heartbeats = new CompletableFuture<>();
  private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);

  FakeStore(long id, FakeTopology topology, ClusterConnection cluster) {
    this.id = id;
    this.topology = topology;
    this.cluster = cluster;
  }

  /// Registers the store and starts reporting; completes when PD knows its Regions.
  CompletableFuture<Void> join() {
    return cluster
        .pd()
        .putStore(topology.store(id))
        .thenCompose(_ -> {
          heartbeats.complete(cluster.pd().regionHeartbeats(this));
          return flushHeartbeats();
        });
  }

  void sendStoreHeartbeat() {
    var stats =
        StoreStats.newBuilder()
            .setStoreId(id)
            .setCapacity(CAPACITY)
            .setAvailable(CAPACITY / 2)
            .setUsedSize(CAPACITY / 2)
            .setRegionCount(3 * topology.regions() / topology.stores());
    requestTotals().addTo(stats);
    ledRegions().limit(BUSIEST_REGIONS).mapToObj(topology::peerStat).forEach(stats::addPeerStats);
    var _ = cluster.pd().storeHeartbeat(stats.build(), null);
  }

  /// One read and one write of 1 KiB per millisecond, each taking just under a millisecond.
  private RequestTotals requestTotals() {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    var requests = new ArrayList<>(Collections.nCopies(RequestTotals.BUCKETS, 0L));
    requests.set(LATENCY_BUCKET, millis);
    return new RequestTotals(millis, millis << 10, millis << 10, requests, requests);
  }

  private IntStream ledRegions() {
    return IntStream.range(0, topology.regions()).filter(number -> topology.leader(number) == id);
  }

  /// Heartbeats are built once, to leave the CPU to a PD on the same machine.
  void sendRegionHeartbeat(int number) {
    send(cachedHeartbeats.computeIfAbsent(number, topology::heartbeat));
  }

  private void send(RegionHeartbeatRequest report) {
    var _ = heartbeats.thenAccept(stream -> stream.report(report));
  }

  /// Completes when PD has processed all earlier heartbeats.
  synchronized CompletableFuture<Void> flushHeartbeats() {
    if (barrier.isDone()) {
      barrier = new CompletableFuture<>();
      send(BARRIER);
    }
    return barrier;
  }

  private synchronized CompletableFuture<Void> currentBarrier() {
    return barrier;
  }

  @Override
  public void opened() {
    ledRegions().forEach(this::sendRegionHeartbeat);
    if (!currentBarrier().isDone()) {
      send(BARRIER);
    }
  }

  @Override
  public void onOperatorStep(RegionHeartbeatResponse order) {
    if (order.getRegionId() == BARRIER.getRegion().getId()) {
      currentBarrier().complete(null);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
