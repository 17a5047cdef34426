package dev.cairn.cli.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.server.ChildServer;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.drill.DiskDrillResult;
import dev.cairn.tools.drill.DrillKind;
import dev.cairn.tools.drill.DrillReport;
import dev.cairn.tools.drill.DrillRunner;
import dev.cairn.tools.drill.ServerLauncher;
import dev.cairn.tools.drill.SiteDrill;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `cairn drill`.
@Command(
    name = "drill",
    sortOptions = false,
    description = {
      "Injects a fault under load and reports what clients observed.",
      "",
      "  region-down      PD moves a Region's leader off its store",
      "  store-down       the store with the most leaders is killed (SIGKILL)",
      "  store-pause      that store is paused (SIGSTOP) and later resumed",
      "  pd-down          the PD leader is killed (SIGKILL)",
      "  pd-pause         the PD leader is paused (SIGSTOP) and later resumed",
      "  pd-disk-hang     the disk of the PD leader hangs for a while",
      "  partition        the store with the most leaders is cut off from PD and the other"
          + " stores,",
      "                   but not from clients",
      "  rolling-restart  all stores and PD members are restarted one by one",
      "  io-hang          the disk of the store with the most leaders hangs",
      "  slow-disk        every sync of that disk is delayed",
      "  site-down        all processes of a primary cluster are killed, and its standby",
      "                   takes over by a forced cut-over",
      "  overload         clients offer three times the peak rate of puts for 10 s",
      "",
      "Without --pd, the drill starts its own cluster, with one process per server on free"
          + " local ports, and removes it at the end. With --pd, only region-down is available,"
          + " because the drill never touches processes or networks that it did not start.",
      "",
      "Clients read and write keys that start with 'cairn-drill/', which are deleted at the"
          + " end. Like the official clients, they retry a request for up to 20 s before it"
          + " counts as an error. Every acknowledged write must survive, and timestamps must"
          + " increase. --workload bank and tpcc use the prefixes that 'cairn bench' names.",
      "",
      "Exits with 0 only if no data was lost, no client saw an error, and service resumed"
          + " within the limit. io-hang and slow-disk chart the throughput; for them, service"
          + " has resumed when 80 percent of the throughput is back.",
      "",
      "site-down starts two clusters and a replicator, and lists the acknowledged writes that"
          + " the standby lacks. It fails if the cut-over claims one of them, if the standby's"
          + " transactions are no past state of the primary, or if the outage exceeds the limit.",
      "",
      "overload gives each put 1 s, and expects the excess to fail. It passes if half of the"
          + " peak rate succeeds during the burst, 80 percent is back within the limit, no Region"
          + " has an election, and the stored data agrees with the outcome of every put.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn drill store-down",
      "  cairn drill pd-pause --repeat 10 --json",
      "  cairn drill io-hang --workload tpcc --pending-conf-change",
      "  cairn drill region-down --pd 10.0.1.10:2379"
    })
public final class DrillCommand extends CliCommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(paramLabel = "DRILL", description = "The drill to run, from the list above.")
  private String drillName = "";

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "PD addresses of an existing cluster. Default: start a new cluster.")
  private List<String> pd = List.of();

  @Option(
      names = "--stores",
      paramLabel = "N",
      description = "Number of stores in the drill's cluster. Default: 3.")
  private int stores = DrillRunner.REPLICAS;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description =
          "Number of Regions in the drill's cluster; clients write to half of them. Default: 16.")
  private int regions = 16;

  @Option(names = "--repeat", paramLabel = "N", description = "Number of rounds. Default: 1.")
  private int repeat = 1;

  @Option(
      names = "--within",
      paramLabel = "SECONDS",
      description = "Longest outage with which the drill passes. Default: 30.")
  private int withinSeconds = 30;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Keep the cluster's data and logs in this new or empty directory. Default: a temporary directory.")
  private @Nullable Path dataDir;

  @Option(names = "--json", description = "Print only the result, as JSON.")
  private boolean json;

  @ArgGroup(exclusive = false, heading = "%nOptions of io-hang and slow-disk:%n")
  private @Nullable DiskDrillOptions diskOptions;

  @Override
  public Integer call() throws InterruptedException {
    var kind = kind();
    var files = dataDir == null ? null : dataDir.toFile().list();
    require(
        files == null || files.length == 0,
        "--data-dir must be new or empty, because the drill would run its faults on the data in it");
    if (kind.isDiskDrill() && pd.isEmpty()) {
      return runDiskDrill(kind, diskOptions == null ? new DiskDrillOptions() : diskOptions);
    }
    if (diskOptions != null && !kind.isDiskDrill()) {
      throw usageError(kind.label() + " does not take the options of io-hang and slow-disk");
    }
    if (kind == DrillKind.SITE_DOWN && pd.isEmpty()) {
      return runSiteDrill();
    }
    if (kind == DrillKind.OVERLOAD) {
      return runOverloadDrill();
    }
    var verdict =
        pd.isEmpty() ? runner().runOnOwnCluster(kind, repeat) : runOnExistingCluster(kind);
    if (json) {
      say(PdHttpClient.pretty(verdict.json()));
    } else {
      verdict.lines().forEach(this::say);
    }
    return verdict.passed() ? Exit.OK : Exit.FAILED;
  }

  private DrillKind kind() {
    if (stores < DrillRunner.REPLICAS
        || regions < 1
        || regions > 999
        || repeat < 1
        || withinSeconds < 1) {
      throw usageError(
          "--stores must be at least 3, --regions 1 to 999, and --repeat and --within at least 1");
    }
    return DrillKind.of(drillName)
        .orElseThrow(() ->
            usageError(
                "unknown drill '%s'; expected one of: %s"
                    .formatted(
                        drillName,
                        Arrays.stream(DrillKind.values())
                            .map(DrillKind::label)
                            .collect(Collectors.joining(", ")))));
  }

  private void printProgress(String line) {
    if (!json) {
      say(line);
    }
  }

  private DrillReport runOnExistingCluster(DrillKind kind) {
    if (kind != DrillKind.REGION_DOWN) {
      throw usageError(
          kind.label()
              + " needs control over the cluster's processes or network; omit --pd to run it on a"
              + " cluster that the drill starts");
    }
    ClusterFlags.refuseHttps(pd, "drills do not support it");
    return runner().runOnExistingCluster(pd, repeat);
  }

  private int runDiskDrill(DrillKind kind, DiskDrillOptions options) throws InterruptedException {
    if (repeat > 1) {
      throw usageError(
          kind.label()
              + " does not take --repeat: PD keeps leaders off a store for minutes after its disk"
              + " recovers");
    }
    try {
      options.validate(kind);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec().commandLine(), e.getMessage(), e);
    }
    return runner()
            .runDiskDrill(
                kind,
                options.toConfig(),
                result -> {
                  printProgress("");
                  (json ? List.of(PdHttpClient.pretty(result.json())) : result.lines())
                      .forEach(this::say);
                  writeChart(options.chartFile(kind), result);
                })
        ? Exit.OK
        : Exit.FAILED;
  }

  private int runSiteDrill() throws InterruptedException {
    require(repeat == 1, "site-down does not take --repeat, because it destroys its primary");
    var layout = new DrillRunner.Layout(stores, regions, dataDir);
    var within = Duration.ofSeconds(withinSeconds);
    var result =
        new SiteDrill(new ChildLauncher(), layout, within, this::printProgress, this::note).run();
    (json ? List.of(PdHttpClient.pretty(result.json())) : result.lines()).forEach(this::say);
    return result.passed() ? Exit.OK : Exit.FAILED;
  }

  private int runOverloadDrill() throws InterruptedException {
    require(
        pd.isEmpty(),
        "overload would disturb the cluster's other clients; omit --pd to run it on a cluster that the drill starts");
    require(repeat == 1, "overload does not take --repeat");
    var result = runner().runOverloadDrill();
    printProgress("");
    (json ? List.of(PdHttpClient.pretty(result.json())) : result.lines()).forEach(this::say);
    return result.passed() ? Exit.OK : Exit.FAILED;
  }

  private DrillRunner runner() {
    var layout = new DrillRunner.Layout(stores, regions, dataDir);
    return new DrillRunner(
        new ChildLauncher(), layout, withinSeconds, this::printProgress, this::note);
  }

  private static final class ChildLauncher implements ServerLauncher {
    @Override
    public Process start(
        Path log, List<String> jvmOptions, List<String> arguments, Map<String, String> environment)
        throws IOException {
      return ChildServer.start(log, jvmOptions, arguments, environment);
    }

    @Override
    public void stop(Process process) {
      ChildServer.stop(process);
    }
  }

  private void writeChart(Path file, DiskDrillResult result) {
    try {
      Files.writeString(file, result.svg());
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "cannot write the chart " + file + ": " + e.getMessage(), e);
    }
    printProgress("Chart: " + file);
  }
}
