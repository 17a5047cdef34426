package dev.cairn.benchmarks.sql;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.net.port.FreePorts;
import dev.cairn.tools.tidb.TidbProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Compares TiDB on one Cairn store, limited to 1 GiB, with the same TiDB on unistore.
@Command(name = "sql", description = "TiDB on Cairn against unistore. Needs mysql and sysbench.")
public final class SqlBenchmark extends WorkspaceBenchmark {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String SUM =
      "SELECT COUNT(*), SUM(price * quantity) FROM bench.sales"
          + " WHERE day >= '2021-01-01' AND quantity < 25";
  private static final String GROUP =
      "SELECT shop, COUNT(*), AVG(price), MAX(day) FROM bench.sales"
          + " WHERE quantity > 5 AND note LIKE '%a%' GROUP BY shop ORDER BY shop";

  @Option(
      names = "--tidb",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Executable.class,
      description = "The tidb-server.")
  private String tidb = "";

  @Option(
      names = "--data-dir",
      description = "Keeps the data here, so that a second run skips the load.")
  private @Nullable Path dataDir;

  @Option(
      names = "--rows",
      converter = Positive.class,
      description = "Rows that the queries read, rounded up to a multiple of 20,000.")
  private int rows = 2_000_000;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of sysbench's warm-up and measurement.")
  private int seconds = 30;

  @Override
  protected void measure(Workspace workspace) throws IOException {
    workspace.run(command("mysql", "--version"));
    workspace.run(command("sysbench", "--version"));
    var data = workspace.directory().resolve("data");
    if (dataDir != null) {
      data =
          Files.createSymbolicLink(data, Files.createDirectories(dataDir).toAbsolutePath())
              .toRealPath();
    }
    var cluster = new CairnCluster(workspace);
    cluster.startPd(1, "--set replication.max-replicas=1");
    cluster.startStores(1, "--set memory-usage-limit=1GiB", Map.of());
    var unistoreFlags = List.of("--store=unistore", "--path=" + data.resolve("unistore/data"));
    try (var cairn = startTidb(data.resolve("cairn"), TidbProcess.onCairn(List.of(cluster.pd())));
        var unistore = startTidb(data.resolve("unistore"), unistoreFlags)) {
      cairn.awaitReady(TIMEOUT);
      unistore.awaitReady(TIMEOUT);
      compare(new Database(workspace, cairn.config()), new Database(workspace, unistore.config()));
      System.out.printf("peak memory of the store: %d MiB%n", cluster.peakResidentMib().getFirst());
    }
    // A clean stop, so that a second run does not begin with a recovery.
    workspace.servers().reversed().forEach(server -> server.stop(TIMEOUT));
  }

  private TidbProcess startTidb(Path directory, List<String> flags) {
    return TidbProcess.start(
        new TidbProcess.Config(
            Path.of(tidb),
            directory,
            directory.resolve("tidb.log"),
            FreePorts.next(),
            FreePorts.next(),
            flags));
  }

  private void compare(Database cairn, Database unistore) throws IOException {
    cairn.load(rows);
    unistore.load(rows);
    report("filter and sum", cairn.time(SUM), unistore.time(SUM));
    report("filter and group", cairn.time(GROUP), unistore.time(GROUP));
    double ours = transactionsPerSecond(cairn);
    double theirs = transactionsPerSecond(unistore);
    System.out.printf(
        "oltp_read_only: Cairn %.0f, unistore %.0f transactions/s, %.2f times as fast%n",
        ours, theirs, ours / theirs);
    reportPointReads(cairn);
    System.out.printf(
        "Regions of the table: %d on Cairn, %d on unistore%n", cairn.regions(), unistore.regions());
  }

  private static void report(String query, Database.Timing cairn, Database.Timing unistore)
      throws IOException {
    if (!cairn.result().equals(unistore.result())) {
      throw new IOException(
          "%s: the results differ.%nCairn:%n%sunistore:%n%s"
              .formatted(query, cairn.result(), unistore.result()));
    }
    System.out.printf(
        "%s: Cairn %d ms, unistore %d ms, %.2f times as fast%n",
        query, cairn.millis(), unistore.millis(), (double) unistore.millis() / cairn.millis());
  }

  private double transactionsPerSecond(Database database) throws IOException {
    var arguments = "oltp_read_only --time=%d run".formatted(seconds);
    database.sysbench(arguments); // warms up
    return Double.parseDouble(
        find("transactions:.*\\(([\\d.]+) per sec", database.sysbench(arguments)).group(1));
  }

  private static void reportPointReads(Database database) throws IOException {
    var idle = pointReadMillis(database);
    var isDone = new AtomicBoolean();
    var scans =
        CompletableFuture.runAsync(() -> {
          try {
            while (!isDone.get()) {
              database.sql(SUM);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    try {
      System.out.printf(
          "p99 of point reads on Cairn: %s ms alone, %s ms during scans%n",
          idle, pointReadMillis(database));
    } finally {
      isDone.set(true);
      scans.join();
    }
  }

  private static String pointReadMillis(Database database) throws IOException {
    var output = database.sysbench("oltp_point_select --rate=200 --time=10 --percentile=99 run");
    return find("99th percentile:\\s+([\\d.]+)", output).group(1);
  }
}
