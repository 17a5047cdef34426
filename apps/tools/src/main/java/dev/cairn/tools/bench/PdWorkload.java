package dev.cairn.tools.bench;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Generates the PD traffic of a busy cluster's stores and clients, and measures its latency. Call
/// it from one thread; the traffic runs on event loops.
public final class PdWorkload implements AutoCloseable {
  private static final long HEARTBEAT_BATCH_MILLIS = 10;
  private static final long PROBE_MILLIS = 20;
  private static final long STORE_HEARTBEAT_MILLIS = 10_000;

  private final FakeTopology regions;
  private final ClusterConnection cluster;
  private final EventLoops storeLoops = EventLoops.open("simulated-stores", 1);
  private final List<FakeStore> stores = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final LatencyRecorder timestamps = new LatencyRecorder();
  private final LatencyRecorder lookups = new LatencyRecorder();
  private final LatencyRecorder heartbeats = new LatencyRecorder();
  private final LatencyRecorder overload = new LatencyRecorder();
  private final PdOverloadWorkload storm;
  private long heartbeatsSent;
  private int nextStore;
  private int nextHeartbeatStore;

  public PdWorkload(ClusterAddress pd, FakeTopology regions) {
    this.regions = regions;
    this.cluster = pd.connect();
    this.storm = new PdOverloadWorkload(pd, regions, overload);
    for (int id = 1; id <= regions.stores(); id++) {
      stores.add(new FakeStore(id, regions, pd.connect(storeLoops)));
    }
  }

  /// Bootstraps the cluster and waits until PD knows all Regions. Throws if PD has a cluster
  /// already, whose Regions the simulated ones would replace.
  public void bootstrap() {
    if (!PdClient.await(cluster.pd().bootstrap(regions.store(1), regions.bootstrapRegion()))) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "this PD already has a cluster, which simulated stores would damage; start a new PD without stores");
    }
    var known = stores.stream().map(FakeStore::join).toList();
    every(
        STORE_HEARTBEAT_MILLIS / stores.size(),
        () -> next(nextHeartbeatStore++).sendStoreHeartbeat());
    known.forEach(CompletableFuture::join);
  }

  /// Starts the traffic, which runs until [#close].
  ///
  /// @param rate Region heartbeats per second
  public void start(int rate) {
    long startNanos = System.nanoTime();
    every(HEARTBEAT_BATCH_MILLIS, () -> sendDueHeartbeats(startNanos, rate));
    every(PROBE_MILLIS, () -> measure(timestamps, cluster.pd().timestamp()));
    every(PROBE_MILLIS, () -> locate(System.nanoTime(), random.nextInt(regions.regions())));
    every(PROBE_MILLIS, () -> measure(heartbeats, next(nextStore++).flushHeartbeats()));
  }

  /// Adds clients that overload PD; see [PdOverloadWorkload].
  public void startOverload(int callers) {
    if (callers > 0) {
      storm.start(callers);
    }
  }

  private void every(long millis, Runnable work) {
    var _ =
        cluster
            .eventLoops()
            .group()
            .scheduleAtFixedRate(work, millis, millis, TimeUnit.MILLISECONDS);
  }

  private FakeStore next(int number) {
    return stores.get(number % stores.size());
  }

  private void sendDueHeartbeats(long startNanos, int rate) {
    long due = (System.nanoTime() - startNanos) * rate / TimeUnit.SECONDS.toNanos(1);
    for (; heartbeatsSent < due; heartbeatsSent++) {
      int number = (int) (heartbeatsSent % regions.regions());
      stores.get(regions.leader(number) - 1).sendRegionHeartbeat(number);
    }
  }

  private static void measure(LatencyRecorder recorder, CompletableFuture<?> response) {
    long startNanos = System.nanoTime();
    var _ = response.whenComplete((_, failure) -> count(recorder, startNanos, failure));
  }

  private static void count(
      LatencyRecorder recorder, long startNanos, @Nullable Throwable failure) {
    if (failure == null) {
      recorder.success(System.nanoTime() - startNanos);
    } else {
      recorder.failure(String.valueOf(failure.getMessage()));
    }
  }

  /// Retries until PD returns the Region's leader, which a client needs to proceed.
  private void locate(long startNanos, int number) {
    var _ =
        cluster
            .pd()
            .region(regions.key(number))
            .whenComplete((found, failure) -> {
              if (failure == null && !found.map(entry -> entry.hasLeader()).orElse(false)) {
                var _ =
                    cluster
                        .eventLoops()
                        .group()
                        .schedule(
                            () -> locate(startNanos, number), PROBE_MILLIS, TimeUnit.MILLISECONDS);
              } else {
                count(lookups, startNanos, failure);
              }
            });
  }

  /// The recorders, in the order of [#stats].
  public List<LatencyRecorder> recorders() {
    return List.of(timestamps, lookups, heartbeats, overload);
  }

  public List<OperationStats> stats(double seconds) {
    return List.of(
        new OperationStats("timestamp", timestamps, seconds),
        new OperationStats("region and its leader", lookups, seconds),
        new OperationStats("region heartbeat", heartbeats, seconds),
        new OperationStats("storm", overload, seconds));
  }

  @Override
  public void close() {
    storm.close();
    cluster.close();
    stores.forEach(FakeStore::close);
    storeLoops.close();
  }
}
