package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.RegionHeartbeats;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import kvproto.metapb.Region;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.StoreStats;

/// A store without data that talks to PD as a real one does: it has its own connection and one
/// Region heartbeat stream, and reports all its leaders whenever that stream reopens. It ignores
/// operators. Thread-safe.
final class PretendStore implements RegionHeartbeats.Listener, AutoCloseable {
  private static final long CAPACITY = 4L << 40;

  /// An invalid heartbeat. PD responds to it, which shows that it has processed all earlier ones.
  private static final RegionHeartbeatRequest NONSENSE =
      RegionHeartbeatRequest.newBuilder().setRegion(Region.newBuilder().setId(1)).build();

  private final long id;
  private final PretendRegions all;
  private final ClusterConnection cluster;
  private final Map<Integer, RegionHeartbeatRequest> reports = new ConcurrentHashMap<>();
  private final CompletableFuture<RegionHeartbeats> heartbeats = new CompletableFuture<>();
  private CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);

  PretendStore(long id, PretendRegions all, ClusterConnection cluster) {
    this.id = id;
    this.all = all;
    this.cluster = cluster;
  }

  /// Registers the store and starts reporting; completes when PD knows its Regions.
  CompletableFuture<Void> join() {
    return cluster
        .pd()
        .putStore(all.store(id))
        .thenCompose(_ -> {
          heartbeats.complete(cluster.pd().regionHeartbeats(this));
          return answered();
        });
  }

  void beat() {
    var stats =
        StoreStats.newBuilder()
            .setStoreId(id)
            .setCapacity(CAPACITY)
            .setAvailable(CAPACITY / 2)
            .setUsedSize(CAPACITY / 2)
            .setRegionCount(3 * all.regions() / all.stores());
    var _ = cluster.pd().storeHeartbeat(stats.build());
  }

  /// Heartbeats are built once, to leave the CPU to a PD on the same machine.
  void report(int number) {
    send(reports.computeIfAbsent(number, all::report));
  }

  private void send(RegionHeartbeatRequest report) {
    var _ = heartbeats.thenAccept(stream -> stream.report(report));
  }

  /// Completes when PD has processed all earlier heartbeats.
  synchronized CompletableFuture<Void> answered() {
    if (answer.isDone()) {
      answer = new CompletableFuture<>();
      send(NONSENSE);
    }
    return answer;
  }

  private synchronized CompletableFuture<Void> awaited() {
    return answer;
  }

  @Override
  public void opened() {
    IntStream.range(0, all.regions()).filter(one -> all.leader(one) == id).forEach(this::report);
    if (!awaited().isDone()) {
      send(NONSENSE);
    }
  }

  @Override
  public void order(RegionHeartbeatResponse order) {
    if (order.getRegionId() == NONSENSE.getRegion().getId()) {
      awaited().complete(null);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
