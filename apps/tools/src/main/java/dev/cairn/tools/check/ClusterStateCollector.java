package dev.cairn.tools.check;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.check.ClusterView.PdRegion;
import dev.cairn.tools.check.ClusterView.PeerView;
import dev.cairn.tools.check.ClusterView.StoreView;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.metapb.Store;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Collects a [ClusterView] from PD and then, in parallel, from every store. Not thread-safe.
final class ClusterStateCollector {
  private static final int PAGE = 1_000;
  private static final int PARALLELISM = 32;

  private final ClusterConnection cluster;
  private final Duration callTimeout;

  ClusterStateCollector(ClusterConnection cluster, Duration callTimeout) {
    this.cluster = cluster;
    this.callTimeout = callTimeout;
  }

  /// A Debug client for the store at `address`.
  StoreDebugClient debug(String address) {
    return new StoreDebugClient(cluster.channels().channel(address), callTimeout);
  }

  /// Collects the state of one Region, or of all if `regionId` is null.
  ClusterView collect(@Nullable Long regionId) {
    var regions = regionId == null ? allRegions() : region(regionId).stream().toList();
    Map<Long, StoreView> stores = new ConcurrentHashMap<>();
    var tasks = new ArrayList<Runnable>();
    for (var store : PdClient.await(cluster.pd().stores(false))) {
      tasks.add(() -> stores.put(store.getId(), collect(store, regionId)));
    }
    ParallelRunner.run(tasks, PARALLELISM);
    return new ClusterView(regions, stores);
  }

  private List<PdRegion> allRegions() {
    var all = new ArrayList<PdRegion>();
    var from = ByteString.EMPTY;
    while (true) {
      var page = PdClient.await(cluster.pd().scanRegions(from, ByteString.EMPTY, PAGE));
      page.forEach(region -> all.add(toPdRegion(region)));
      if (page.size() < PAGE || page.getLast().getRegion().getEndKey().isEmpty()) {
        return all;
      }
      from = page.getLast().getRegion().getEndKey();
    }
  }

  /// Looks a Region up in PD.
  Optional<PdRegion> region(long id) {
    return PdClient.await(cluster.pd().region(id)).map(ClusterStateCollector::toPdRegion);
  }

  private static PdRegion toPdRegion(Region region) {
    boolean hasLeader = region.hasLeader() && region.getLeader().getId() != 0;
    return new PdRegion(
        RegionCodec.fromProto(region.getRegion()),
        hasLeader ? RegionCodec.fromProto(region.getLeader()) : null);
  }

  private StoreView collect(Store store, @Nullable Long regionId) {
    var debug = debug(store.getAddress());
    cluster.channels().retryNow(store.getAddress());
    Map<Long, PeerView> peers = new ConcurrentHashMap<>();
    try {
      var regions = regionId == null ? debug.regions() : List.of(regionId);
      var firstFailure = new AtomicReference<@Nullable StatusRuntimeException>();
      var tasks = new ArrayList<Runnable>();
      for (long region : regions) {
        tasks.add(() -> {
          try {
            debug.peer(region).ifPresent(peer -> peers.put(region, peer));
          } catch (StatusRuntimeException failed) {
            firstFailure.compareAndSet(null, failed);
          }
        });
      }
      ParallelRunner.run(tasks, PARALLELISM);
      var failed = firstFailure.get();
      if (failed != null) {
        throw failed;
      }
      return new StoreView(store.getId(), store.getAddress(), peers, null);
    } catch (StatusRuntimeException failed) {
      var reason = "cannot list its peers: " + GrpcErrorText.text(failed);
      return new StoreView(store.getId(), store.getAddress(), Map.of(), reason);
    }
  }
}
