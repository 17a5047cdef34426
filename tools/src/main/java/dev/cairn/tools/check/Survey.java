package dev.cairn.tools.check;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.PdClient;
import dev.cairn.store.region.RegionCodec;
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
final class Survey {
  private static final int PAGE = 1_000;
  private static final int QUESTIONS_AT_ONCE = 32;

  private final ClusterConnection cluster;
  private final Duration callTimeout;

  Survey(ClusterConnection cluster, Duration callTimeout) {
    this.cluster = cluster;
    this.callTimeout = callTimeout;
  }

  /// A Debug client for the store at `address`.
  StoreDebug debug(String address) {
    return new StoreDebug(cluster.channels().channel(address), callTimeout);
  }

  /// Collects the state of one Region, or of all if `only` is null.
  ClusterView look(@Nullable Long only) {
    var regions = only == null ? allRegions() : region(only).stream().toList();
    Map<Long, StoreView> stores = new ConcurrentHashMap<>();
    var asked = new ArrayList<Runnable>();
    for (var store : PdClient.await(cluster.pd().stores(false))) {
      asked.add(() -> stores.put(store.getId(), look(store, only)));
    }
    AtOnce.run(asked, QUESTIONS_AT_ONCE);
    return new ClusterView(regions, stores);
  }

  private List<PdRegion> allRegions() {
    var all = new ArrayList<PdRegion>();
    var from = ByteString.EMPTY;
    while (true) {
      var page = PdClient.await(cluster.pd().scanRegions(from, ByteString.EMPTY, PAGE));
      page.forEach(region -> all.add(known(region)));
      if (page.size() < PAGE || page.getLast().getRegion().getEndKey().isEmpty()) {
        return all;
      }
      from = page.getLast().getRegion().getEndKey();
    }
  }

  /// Looks a Region up in PD.
  Optional<PdRegion> region(long id) {
    return PdClient.await(cluster.pd().region(id)).map(Survey::known);
  }

  private static PdRegion known(Region region) {
    boolean led = region.hasLeader() && region.getLeader().getId() != 0;
    return new PdRegion(
        RegionCodec.fromProto(region.getRegion()),
        led ? RegionCodec.fromProto(region.getLeader()) : null);
  }

  private StoreView look(Store store, @Nullable Long only) {
    var debug = debug(store.getAddress());
    cluster.channels().retryNow(store.getAddress());
    Map<Long, PeerView> peers = new ConcurrentHashMap<>();
    try {
      var regions = only == null ? debug.regions() : List.of(only);
      var firstFailure = new AtomicReference<@Nullable StatusRuntimeException>();
      var asked = new ArrayList<Runnable>();
      for (long region : regions) {
        asked.add(() -> {
          try {
            debug.peer(region).ifPresent(peer -> peers.put(region, peer));
          } catch (StatusRuntimeException failed) {
            firstFailure.compareAndSet(null, failed);
          }
        });
      }
      AtOnce.run(asked, QUESTIONS_AT_ONCE);
      var failed = firstFailure.get();
      if (failed != null) {
        throw failed;
      }
      return new StoreView(store.getId(), store.getAddress(), peers, null);
    } catch (StatusRuntimeException failed) {
      var why = "cannot list its peers: " + Refusal.text(failed);
      return new StoreView(store.getId(), store.getAddress(), Map.of(), why);
    }
  }
}
