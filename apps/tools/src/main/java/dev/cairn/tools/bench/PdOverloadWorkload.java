package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import io.grpc.CallOptions;
import java.net.URI;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import org.jspecify.annotations.Nullable;

/// Overloads PD with clients that send `GetRegion`, `GetStore` and `ScanRegions` in a closed loop
/// without backoff.
final class PdOverloadWorkload implements AutoCloseable {
  private static final int CONNECTIONS = 8;
  private static final int SCAN_LIMIT = 64;
  private static final long PAUSE_MILLIS = 100;

  private final ClusterConnection cluster;
  private final FakeTopology topology;
  private final LatencyRecorder recorder;
  private volatile @Nullable Leader leader;
  private volatile boolean closed;

  private record Leader(String address, RequestHeader header) {}

  /// Uses its own connections and thread, so that other load does not queue behind it in this
  /// process.
  PdOverloadWorkload(ClusterAddress pd, FakeTopology topology, LatencyRecorder recorder) {
    this.cluster = pd.connect();
    this.topology = topology;
    this.recorder = recorder;
  }

  /// Starts `callers` clients, which run until [#close].
  void start(int callers) {
    refreshLeader();
    for (int i = 0; i < callers; i++) {
      new Client(i).onComplete(null);
    }
  }

  private void refreshLeader() {
    var _ = cluster.pd().members().thenAccept(this::setLeader);
    later(this::refreshLeader);
  }

  private void setLeader(GetMembersResponse members) {
    leader =
        new Leader(
            URI.create(members.getLeader().getClientUrls(0)).getAuthority(),
            RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build());
  }

  private void later(Runnable task) {
    if (!closed) {
      var _ = cluster.eventLoops().group().schedule(task, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    closed = true;
    cluster.close();
  }

  private final class Client implements BenchmarkTarget.Callback {
    private final int id;
    private final SplittableRandom random;
    private long startNanos;

    Client(int id) {
      this.id = id;
      this.random = new SplittableRandom(id);
    }

    @Override
    public void onComplete(@Nullable String error) {
      if (error != null) {
        recorder.failure(error);
      } else if (startNanos != 0) {
        recorder.success(System.nanoTime() - startNanos);
      }
      if (closed) {
        return;
      }
      var to = leader;
      if (to == null || (UnaryCallListener.STATUS_ERROR_PREFIX + "UNAVAILABLE").equals(error)) {
        later(() -> onComplete(null));
        startNanos = 0;
      } else {
        startNanos = System.nanoTime();
        send(to);
      }
    }

    private void send(Leader to) {
      var channel = cluster.channels().channel(to.address, 1 + id % CONNECTIONS);
      int number = random.nextInt(topology.regions());
      switch (random.nextInt(10)) {
        case 0 ->
            UnaryCallListener.call(
                channel.newCall(PDGrpc.getScanRegionsMethod(), CallOptions.DEFAULT),
                ScanRegionsRequest.newBuilder()
                    .setHeader(to.header)
                    .setStartKey(topology.key(number))
                    .setLimit(SCAN_LIMIT)
                    .build(),
                (ScanRegionsResponse response) -> null,
                this);
        case 1 ->
            UnaryCallListener.call(
                channel.newCall(PDGrpc.getGetStoreMethod(), CallOptions.DEFAULT),
                GetStoreRequest.newBuilder()
                    .setHeader(to.header)
                    .setStoreId(topology.leader(number))
                    .build(),
                (GetStoreResponse response) -> null,
                this);
        default ->
            UnaryCallListener.call(
                channel.newCall(PDGrpc.getGetRegionMethod(), CallOptions.DEFAULT),
                GetRegionRequest.newBuilder()
                    .setHeader(to.header)
                    .setRegionKey(topology.key(number))
                    .build(),
                (GetRegionResponse response) -> null,
                this);
      }
    }
  }
}
