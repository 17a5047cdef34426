package dev.cairn.benchmarks.size;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Load;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.client.CairnClient;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures one store with different amounts of [Records], under the same memory limit.
@Command(
    name = "store-size",
    description = "Restart, idle CPU, gets, puts and GC as a store grows.")
public final class StoreSizeBenchmark extends Benchmark {
  private static final String PD_FLAGS =
      "--set replication.max-replicas=1 --set schedule.merge-schedule-limit=0";
  private static final String STORE_FLAGS =
      "--set memory-usage-limit=4GiB --set coprocessor.region-split-size=2560KiB --set rocksdb.writecf.target-file-size-base=320KiB";
  private static final int CALLERS = 64;
  private static final int CACHED_KEYS = 2_000;
  private static final int UPDATES = 10_000;
  private static final int KEYS_PER_SPLIT = 1_024;
  private static final Duration GC_TIMEOUT = Duration.ofHours(1);

  @Option(
      names = "--gib",
      split = ",",
      converter = Positive.class,
      description = "Amounts of data before compression.")
  private List<Integer> sizes = List.of(2, 20);

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement, and of the warm-up or pause before it.")
  private int seconds = 20;

  @Override
  protected void run() throws IOException, InterruptedException {
    for (int gib : sizes) {
      try (var workspace = new Workspace()) {
        var cluster = new CairnCluster(workspace);
        cluster.startPd(1, PD_FLAGS);
        cluster.startStores(1, STORE_FLAGS, Map.of());
        System.out.printf("%d GiB:%n", gib);
        new Run(workspace, cluster, Math.multiplyExact(gib, Records.PER_GIB)).measure();
      }
    }
  }

  private final class Run {
    private final Workspace workspace;
    private final CairnCluster cluster;
    private final CairnCluster.Store store;
    private final int records;

    Run(Workspace workspace, CairnCluster cluster, int records) {
      this.workspace = workspace;
      this.cluster = cluster;
      this.store = cluster.stores().getFirst();
      this.records = records;
    }

    void measure() throws IOException, InterruptedException {
      load();
      collectGarbage("first GC round", "cairn_garbage_records_scanned_total", records);
      sleepSeconds(2 * seconds);
      printDiskSpace();
      restart();
      sleepSeconds(seconds);
      Usage.printOver(seconds, List.of(store.process()));
      try (var client = CairnClient.connect(cluster.pd())) {
        Consumer<byte[]> get = key -> Load.expectValue(client.txn().transact(txn -> txn.get(key)));
        Consumer<byte[]> put = key -> client.txn().execute(txn -> txn.put(key, Records.value()));
        measureCalls("cached gets", CACHED_KEYS, get);
        measureCalls("gets of all keys", records, get);
        try (var threads = Executors.newFixedThreadPool(CALLERS)) {
          keys(UPDATES).stream()
              .map(key -> CompletableFuture.runAsync(() -> put.accept(key), threads))
              .toList()
              .forEach(CompletableFuture::join);
        }
        collectGarbage(
            "GC round after %,d updates".formatted(UPDATES),
            "cairn_garbage_records_deleted_total",
            UPDATES);
        measureCalls("puts", records, put);
      }
      System.out.printf("  at most %,d MiB resident%n", store.process().peakResidentMib());
    }

    private void load() throws IOException {
      cluster.run("ctl config set gc-life-time 0s");
      var bounds =
          IntStream.iterate(Records.PER_REGION, i -> i < records, i -> i + Records.PER_REGION)
              .mapToObj(Records::key);
      for (var part : bounds.gather(Gatherers.windowFixed(KEYS_PER_SPLIT)).toList()) {
        cluster.run("ctl split --timeout 120 --txn " + String.join(" ", part));
      }
      store.process().stop(Duration.ofMinutes(5));
      var loader =
          workspace.start(
              Commands.jvm(
                  Commands.launcherClassPath(),
                  Records.class.getName() + " data/store1/db " + records));
      if (loader.awaitExit(Duration.ofHours(1)) != 0) {
        throw loader.failureWithLog("could not load the records");
      }
      store.process().start();
      store.awaitReady();
    }

    private void printDiskSpace() throws IOException {
      try (var files = Files.list(workspace.directory().resolve("data/store1/db"))) {
        var lengths = files.mapToLong(file -> file.toFile().length()).summaryStatistics();
        System.out.printf(
            "  %,d Regions, %,d files, %,d MiB on disk%n",
            cluster.regionCount(), lengths.getCount(), lengths.getSum() >> 20);
      }
    }

    private void restart() {
      store.process().kill();
      long start = System.nanoTime();
      store.process().start();
      store.awaitReady();
      System.out.printf("  ready %.1f s after a kill%n", secondsSince(start));
    }

    /// That many keys, evenly spread over the records.
    private List<byte[]> keys(int count) {
      return new AbstractList<>() {
        @Override
        public byte[] get(int index) {
          return Records.key(index * (records / count)).getBytes(UTF_8);
        }

        @Override
        public int size() {
          return count;
        }
      };
    }

    private void measureCalls(String name, int keys, Consumer<byte[]> call)
        throws InterruptedException {
      try (var load = new Load(CALLERS, keys(keys), call)) {
        sleepSeconds(seconds);
        var _ = load.report();
        sleepSeconds(seconds);
        System.out.printf("  %-16s %s%n", name, load.report());
      }
    }

    /// Advances the safe point to the present, and waits until the counter reaches `wanted`. The
    /// cost includes PD's scan for locks.
    private void collectGarbage(String name, String counter, long wanted)
        throws IOException, InterruptedException {
      long start = System.nanoTime();
      var cpu = store.process().cpu();
      double scanned = metric("cairn_garbage_records_scanned_total");
      advanceSafePoint();
      while (metric(counter) < wanted) {
        if (secondsSince(start) > GC_TIMEOUT.toSeconds()) {
          throw store.process().failureWithLog("did not finish its GC round");
        }
        sleepSeconds(2);
      }
      System.out.printf(
          "  %s: %.0f s, %.1f s of CPU, %,.0f records read%n",
          name,
          secondsSince(start),
          store.process().cpu().minus(cpu).toMillis() / 1e3,
          metric("cairn_garbage_records_scanned_total") - scanned);
    }

    private void advanceSafePoint() {
      var request =
          UpdateGCSafePointRequest.newBuilder()
              .setSafePoint(Timestamps.ofMillis(System.currentTimeMillis()));
      try (var connection =
          ClusterConnection.connect(List.of(cluster.pd()), Duration.ofSeconds(20), 1, Tls.NONE)) {
        var _ =
            PdClient.await(
                connection
                    .pd()
                    .call(
                        new PdCall<>(
                            PDGrpc.getUpdateGCSafePointMethod(),
                            header -> request.setHeader(header).build(),
                            UpdateGCSafePointResponse::getHeader)));
      }
    }

    private double metric(String name) throws IOException {
      return Endpoint.metric(store.status().get("/metrics"), name);
    }
  }
}
