package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.placement.PdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Generates the PD traffic of a busy cluster's stores and clients, and measures its latency. Call
/// it from one thread; the traffic runs on event loops.
public final class PlacementLoad implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long TURN_MILLIS = 10;
  private static final long QUESTION_MILLIS = 20;
  private static final long STORE_HEARTBEAT_MILLIS = 10_000;

  private final PretendRegions all;
  private final ClusterConnection cluster;
  private final EventLoops storeLoops = EventLoops.open("simulated-stores", 1);
  private final List<PretendStore> stores = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Tally timestamps = new Tally();
  private final Tally lookups = new Tally();
  private final Tally reports = new Tally();
  private final Tally stormed = new Tally();
  private final Storm storm;
  private long reported;
  private int nextStore;
  private int beating;

  public PlacementLoad(List<String> pd, PretendRegions all) {
    this.all = all;
    this.cluster = ClusterConnection.connect(pd, PATIENCE, 1);
    this.storm = new Storm(pd, all, stormed);
    for (int id = 1; id <= all.stores(); id++) {
      stores.add(new PretendStore(id, all, ClusterConnection.connect(pd, PATIENCE, storeLoops)));
    }
  }

  /// Bootstraps the cluster and waits until PD knows all Regions.
  public void found() {
    PdClient.await(cluster.pd().bootstrap(all.store(1), all.first()));
    var known = stores.stream().map(PretendStore::join).toList();
    every(STORE_HEARTBEAT_MILLIS / stores.size(), () -> next(beating++).beat());
    known.forEach(CompletableFuture::join);
  }

  /// Starts the traffic, which runs until [#close].
  ///
  /// @param rate Region heartbeats per second
  public void begin(int rate) {
    long begun = System.nanoTime();
    every(TURN_MILLIS, () -> report(begun, rate));
    every(QUESTION_MILLIS, () -> measure(timestamps, cluster.pd().timestamp()));
    every(QUESTION_MILLIS, () -> locate(System.nanoTime(), random.nextInt(all.regions())));
    every(QUESTION_MILLIS, () -> measure(reports, next(nextStore++).answered()));
  }

  /// Adds clients that overload PD; see [Storm].
  public void storm(int callers) {
    if (callers > 0) {
      storm.begin(callers);
    }
  }

  private void every(long millis, Runnable work) {
    var _ =
        cluster
            .eventLoops()
            .group()
            .scheduleAtFixedRate(work, millis, millis, TimeUnit.MILLISECONDS);
  }

  private PretendStore next(int number) {
    return stores.get(number % stores.size());
  }

  private void report(long begun, int rate) {
    long due = (System.nanoTime() - begun) * rate / TimeUnit.SECONDS.toNanos(1);
    for (; reported < due; reported++) {
      int number = (int) (reported % all.regions());
      stores.get(all.leader(number) - 1).report(number);
    }
  }

  private static void measure(Tally tally, CompletableFuture<?> answer) {
    long begun = System.nanoTime();
    var _ = answer.whenComplete((_, failure) -> count(tally, begun, failure));
  }

  private static void count(Tally tally, long begun, @Nullable Throwable failure) {
    if (failure == null) {
      tally.success(System.nanoTime() - begun);
    } else {
      tally.failure(String.valueOf(failure.getMessage()));
    }
  }

  /// Retries until PD returns the Region's leader, which a client needs to proceed.
  private void locate(long begun, int number) {
    var _ =
        cluster
            .pd()
            .region(all.key(number))
            .whenComplete((found, failure) -> {
              if (failure == null && !found.map(one -> one.hasLeader()).orElse(false)) {
                var _ =
                    cluster
                        .eventLoops()
                        .group()
                        .schedule(
                            () -> locate(begun, number), QUESTION_MILLIS, TimeUnit.MILLISECONDS);
              } else {
                count(lookups, begun, failure);
              }
            });
  }

  /// The recorders, in the order of [#figures].
  public List<Tally> tallies() {
    return List.of(timestamps, lookups, reports, stormed);
  }

  public List<Figures> figures(double seconds) {
    return List.of(
        new Figures("timestamp", timestamps, seconds),
        new Figures("region and its leader", lookups, seconds),
        new Figures("region heartbeat", reports, seconds),
        new Figures("storm", stormed, seconds));
  }

  @Override
  public void close() {
    storm.close();
    cluster.close();
    stores.forEach(PretendStore::close);
    storeLoops.close();
  }
}
