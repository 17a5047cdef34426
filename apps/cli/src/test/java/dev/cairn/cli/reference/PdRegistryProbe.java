package dev.cairn.cli.reference;

import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.extension.HeartbeatListener;
import dev.cairn.pd.extension.LeaderState;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// A PD extension that passes the member's metric registry to a test, and does nothing else.
public final class PdRegistryProbe implements PdExtension.Provider, PdExtension, HeartbeatListener {
  /// Receives the registry of each member that starts while this is bound.
  static final ScopedValue<Consumer<PrometheusRegistry>> RECEIVER = ScopedValue.newInstance();

  @Override
  public PdExtension open(MemberContext member) {
    RECEIVER.orElse(_ -> {}).accept(member.metrics());
    return this;
  }

  @Override
  public void addMemberRoutes(ServerBuilder server) {}

  @Override
  public Map<String, HttpService> peerRoutes() {
    return Map.of();
  }

  @Override
  public Term startTerm(LeaderState leader) {
    return new Term(this, _ -> {});
  }

  @Override
  public void onStoreHeartbeat(StoreStats stats) {}

  @Override
  public void onRegionHeartbeat(
      @Nullable RegionInfo previous, RegionInfo current, RegionHeartbeatRequest heartbeat) {}

  @Override
  public void onSplit(List<Region> results) {}

  @Override
  public void stopTerm() {}

  @Override
  public void close() {}
}
