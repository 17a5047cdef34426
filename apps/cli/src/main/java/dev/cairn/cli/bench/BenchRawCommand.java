package dev.cairn.cli.bench;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.tools.bench.AppliedLoad;
import dev.cairn.tools.bench.BatchPutFill;
import dev.cairn.tools.bench.BatchTarget;
import dev.cairn.tools.bench.BenchmarkTarget;
import dev.cairn.tools.bench.ClosedLoopDriver;
import dev.cairn.tools.bench.EtcdTarget;
import dev.cairn.tools.bench.LatencyRecorder;
import dev.cairn.tools.bench.MeasuredPeriod;
import dev.cairn.tools.bench.OpenLoopDriver;
import dev.cairn.tools.bench.ProgressTicker;
import dev.cairn.tools.bench.RawBenchmarkReport;
import dev.cairn.tools.bench.RawWorkloadSpec;
import dev.cairn.tools.bench.UnaryTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench raw`.
@Command(
    name = "raw",
    sortOptions = false,
    description = {
      "Measures raw puts and gets of single keys.",
      "",
      "The load is a closed loop: each client sends its next request when it has the response.",
      "With --rate it is an open loop. Values are random bytes, which do not compress.",
      "",
      "All keys start with '" + RawWorkloadSpec.PREFIX + "', and stay after the run.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench raw --callers 64                          puts for 20 s after a 5 s warm-up",
      "  cairn bench raw --gets 100 --callers 256 --json       only gets, results as JSON",
      "  cairn bench raw --gets 50 --batch                     half gets, over BatchCommands",
      "  cairn bench raw --rate 5000 --batch                   latency at 5,000 puts a second",
      "  cairn bench raw --target etcd --endpoints 127.0.0.1:12379,127.0.0.1:22379,127.0.0.1:32379"
    })
public final class BenchRawCommand extends CliCommand {
  private static final Duration DRAIN_MAX = Duration.ofSeconds(10);
  private static final Duration CONNECT_TIME = Duration.ofSeconds(10);

  /// The last interval of a phase may be too short for a meaningful rate.
  private static final double INTERVAL_SECONDS_MIN = 0.5;

  enum TargetSystem {
    CAIRN,
    ETCD
  }

  private final LatencyRecorder puts = new LatencyRecorder();
  private final LatencyRecorder getRecorder = new LatencyRecorder();

  @Option(
      names = "--target",
      paramLabel = "SYSTEM",
      description = "System to measure: cairn (also for TiKV) or etcd. Default: cairn.")
  private TargetSystem target = TargetSystem.CAIRN;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "etcd addresses, for --target etcd. Default: 127.0.0.1:2379.")
  private List<String> endpoints = List.of("127.0.0.1:2379");

  @Option(
      names = "--gets",
      paramLabel = "PERCENT",
      description = "Percentage of operations that are gets. Default: 0 (only puts).")
  private int gets;

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "Number of concurrent clients. Default: 64.")
  private int callers = 64;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Instead of --callers, send this many requests a second without waiting for responses."
              + " Latency counts from when a request was due. Nothing is retried, and a response"
              + " after --timeout is an error.")
  private @Nullable Integer rate;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Number of connections: per store for Cairn, in total for etcd. Default: 6.")
  private int connections = 6;

  @Option(
      names = "--client-threads",
      paramLabel = "N",
      description = "Number of client event loop threads. Default: 1.")
  private int clientThreads = 1;

  @Option(names = "--batch", description = "Use BatchCommands streams instead of unary calls.")
  private boolean batch;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Measurement time. Default: 20s.")
  private String duration = "20s";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description = "Warm-up time before the measurement. Default: 5s.")
  private String warmUp = "5s";

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of distinct keys. Default: 100000.")
  private int keys = 100_000;

  @Option(
      names = "--key-size",
      paramLabel = "BYTES",
      description = "Key size, including the prefix. Default: 16.")
  private int keySize = 16;

  @Option(names = "--value-size", paramLabel = "BYTES", description = "Value size. Default: 256.")
  private int valueSize = 256;

  @Option(
      names = "--no-load",
      description = "Do not load the keys before running gets; they must exist already.")
  private boolean noLoad;

  @Option(
      names = "--fill",
      paramLabel = "PAIRS",
      description =
          "Only write every key once, with its own random value, in batch puts of this many pairs.")
  private @Nullable Integer fillBatch;

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException {
    var workload = BenchOptions.valid(() -> new RawWorkloadSpec(keys, keySize, valueSize, gets));
    var measured = BenchOptions.duration(duration);
    var warmUpTime = BenchOptions.duration(warmUp);
    Integer perSecond = rate;
    var pace =
        perSecond == null
            ? null
            : BenchOptions.valid(() -> new OpenLoopDriver.Pace(perSecond, flags.timeout()));
    if (fillBatch != null) {
      return fill(workload, fillBatch);
    }
    try (var system = connect()) {
      system.open();
      if (gets > 0 && !noLoad) {
        load(system, workload);
      }
      var report =
          pace == null
              ? runClosedLoop(system, workload, warmUpTime, measured)
              : runOpenLoop(system, workload, pace, warmUpTime, measured);
      show(report);
      report.requireSuccess();
      return Exit.OK;
    }
  }

  private void load(BenchmarkTarget system, RawWorkloadSpec workload) throws InterruptedException {
    printProgress("writing " + keys + " keys");
    var clients = new ClosedLoopDriver(system, workload, puts, getRecorder, System.nanoTime());
    long startNanos = System.nanoTime();
    clients.load(Math.max(callers, 64), flags.timeout().plus(CONNECT_TIME));
    double took = (System.nanoTime() - startNanos) / 1e9;
    printProgress(
        String.format(
            Locale.ROOT, "wrote %,d keys in %.1f s: %.0f put/s", keys, took, keys / took));
  }

  private RawBenchmarkReport runClosedLoop(
      BenchmarkTarget system, RawWorkloadSpec workload, Duration warmUpTime, Duration measured)
      throws InterruptedException {
    long seed = System.nanoTime();
    var clients = new ClosedLoopDriver(system, workload, puts, getRecorder, seed);
    var running = clients.start(callers, seed);
    runPhase("warm-up", warmUpTime);
    var period = runPhase("", measured);
    clients.stop();
    running.await(DRAIN_MAX.toMillis(), TimeUnit.MILLISECONDS);
    return report(workload, new AppliedLoad.ClosedLoop(callers), period);
  }

  private RawBenchmarkReport runOpenLoop(
      BenchmarkTarget system,
      RawWorkloadSpec workload,
      OpenLoopDriver.Pace pace,
      Duration warmUpTime,
      Duration measured)
      throws InterruptedException {
    var driver = new OpenLoopDriver(system, workload, puts, getRecorder, pace, System::nanoTime);
    driver.start();
    runPhase("warm-up", warmUpTime);
    driver.reset();
    var period = runPhase("", measured);
    driver.finish();
    // The last responses may be the slowest ones.
    puts.takeInterval();
    getRecorder.takeInterval();
    var load = new AppliedLoad.OpenLoop(pace.perSecond(), driver.sent() / period.seconds());
    return report(workload, load, period);
  }

  private RawBenchmarkReport report(
      RawWorkloadSpec workload, AppliedLoad load, MeasuredPeriod period) {
    return new RawBenchmarkReport(
        describe(), workload, load, connections, period, puts, getRecorder);
  }

  private int fill(RawWorkloadSpec workload, int batchPairs) {
    requireValid(
        batchPairs >= 1 && callers >= 1 && target == TargetSystem.CAIRN,
        "--fill needs at least 1 pair, 1 caller and --target cairn");
    requireValid(rate == null, "--fill cannot be combined with --rate");
    var client = flags.clientBuilder().ioThreads(clientThreads);
    var result = BatchPutFill.run(client, workload, batchPairs, callers);
    say(json ? result.json().toString() : result.line());
    return Exit.OK;
  }

  private void show(RawBenchmarkReport report) {
    if (json) {
      say(report.json().toString());
    } else {
      report.lines().forEach(this::say);
    }
  }

  private String describe() {
    return switch (target) {
      case CAIRN -> batch ? "cairn, BatchCommands" : "cairn, unary";
      case ETCD -> "etcd";
    };
  }

  private BenchmarkTarget connect() {
    return switch (target) {
      case CAIRN -> {
        // An open loop's timeout may be shorter than a new JVM needs to connect to PD.
        var timeout = rate == null ? flags.timeout() : flags.timeout().plus(CONNECT_TIME);
        var cluster = ClusterConnection.connect(flags.pd(), timeout, clientThreads, flags.tls());
        yield batch ? new BatchTarget(cluster, connections) : new UnaryTarget(cluster, connections);
      }
      case ETCD -> new EtcdTarget(endpoints, connections, clientThreads, flags.tls(endpoints));
    };
  }

  /// Discards what was recorded so far, then prints progress every second for `time`.
  private MeasuredPeriod runPhase(String phase, Duration time) throws InterruptedException {
    puts.reset();
    getRecorder.reset();
    long startMillis = System.currentTimeMillis();
    var eachSecond = new ArrayList<Long>();
    double seconds =
        ProgressTicker.runFor(
            time,
            (since, passed) -> {
              var put = puts.takeInterval();
              var get = getRecorder.takeInterval();
              if (passed >= INTERVAL_SECONDS_MIN) {
                eachSecond.add(Math.round((put.getTotalCount() + get.getTotalCount()) / passed));
              }
              printProgress(
                  String.format(
                      Locale.ROOT,
                      "%3.0f s %-8s %8.0f put/s p99 %6d µs  %8.0f get/s p99 %6d µs  errors %d",
                      since,
                      phase,
                      put.getTotalCount() / passed,
                      put.getValueAtPercentile(99),
                      get.getTotalCount() / passed,
                      get.getValueAtPercentile(99),
                      puts.failureCount() + getRecorder.failureCount()));
            });
    return new MeasuredPeriod(startMillis, seconds, eachSecond);
  }

  private void printProgress(String line) {
    if (!quiet) {
      note(line);
    }
  }
}
