package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import io.grpc.CallOptions;
import java.net.URI;
import java.time.Duration;
import java.util.List;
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
final class Storm implements AutoCloseable {
  private static final int CONNECTIONS = 8;
  private static final int REGIONS_IN_A_ROW = 64;
  private static final long PAUSE_MILLIS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final ClusterConnection cluster;
  private final PretendRegions all;
  private final Tally tally;
  private volatile @Nullable To leader;
  private volatile boolean over;

  private record To(String address, RequestHeader header) {}

  /// Uses its own connections and thread, so that other load does not queue behind it in this
  /// process.
  Storm(List<String> pd, PretendRegions all, Tally tally) {
    this.cluster = ClusterConnection.connect(pd, PATIENCE, 1);
    this.all = all;
    this.tally = tally;
  }

  /// Starts `callers` clients, which run until [#close].
  void begin(int callers) {
    look();
    for (int i = 0; i < callers; i++) {
      new Client(i).done(null);
    }
  }

  private void look() {
    var _ = cluster.pd().members().thenAccept(this::lead);
    later(this::look);
  }

  private void lead(GetMembersResponse members) {
    leader =
        new To(
            URI.create(members.getLeader().getClientUrls(0)).getAuthority(),
            RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build());
  }

  private void later(Runnable task) {
    if (!over) {
      var _ = cluster.eventLoops().group().schedule(task, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    over = true;
    cluster.close();
  }

  private final class Client implements Target.Done {
    private final int id;
    private final SplittableRandom random;
    private long begun;

    Client(int id) {
      this.id = id;
      this.random = new SplittableRandom(id);
    }

    @Override
    public void done(@Nullable String error) {
      if (error != null) {
        tally.failure(error);
      } else if (begun != 0) {
        tally.success(System.nanoTime() - begun);
      }
      if (over) {
        return;
      }
      var to = leader;
      if (to == null || (OneAnswer.BROKEN + "UNAVAILABLE").equals(error)) {
        later(() -> done(null));
        begun = 0;
      } else {
        begun = System.nanoTime();
        ask(to);
      }
    }

    private void ask(To to) {
      var channel = cluster.channels().channel(to.address, 1 + id % CONNECTIONS);
      int number = random.nextInt(all.regions());
      switch (random.nextInt(10)) {
        case 0 ->
            OneAnswer.call(
                channel.newCall(PDGrpc.getScanRegionsMethod(), CallOptions.DEFAULT),
                ScanRegionsRequest.newBuilder()
                    .setHeader(to.header)
                    .setStartKey(all.key(number))
                    .setLimit(REGIONS_IN_A_ROW)
                    .build(),
                (ScanRegionsResponse answer) -> null,
                this);
        case 1 ->
            OneAnswer.call(
                channel.newCall(PDGrpc.getGetStoreMethod(), CallOptions.DEFAULT),
                GetStoreRequest.newBuilder()
                    .setHeader(to.header)
                    .setStoreId(all.leader(number))
                    .build(),
                (GetStoreResponse answer) -> null,
                this);
        default ->
            OneAnswer.call(
                channel.newCall(PDGrpc.getGetRegionMethod(), CallOptions.DEFAULT),
                GetRegionRequest.newBuilder()
                    .setHeader(to.header)
                    .setRegionKey(all.key(number))
                    .build(),
                (GetRegionResponse answer) -> null,
                this);
      }
    }
  }
}
