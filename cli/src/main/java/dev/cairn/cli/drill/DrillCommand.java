package dev.cairn.cli.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.bench.CheckedWorkload;
import dev.cairn.cli.bench.TpccWorkload;
import dev.cairn.cli.ctl.JsonHttp;
import dev.cairn.cli.ctl.PdHttp;
import dev.cairn.cli.raw.Cluster;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn drill`.
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Lets something fail on purpose while users are at work, and tells what they noticed.",
      "",
      "  region-down      a Region's leader is taken from its store, by PD's order",
      "  store-down       the store that leads most Regions is killed (SIGKILL)",
      "  pd-down          the PD that leads is killed (SIGKILL)",
      "  pd-pause         the PD that leads stands still (SIGSTOP), and goes on later",
      "  pd-disk-hang     the disk of the PD that leads does not answer for a while",
      "  partition        the store that leads most Regions is cut off from PD and the other"
          + " stores,",
      "                   while users still reach it",
      "  rolling-restart  all stores and PDs are restarted, one after another",
      "  io-hang          the disk of the store that leads most Regions hangs",
      "  slow-disk        every sync of that disk is delayed",
      "",
      "Without --pd it happens to a cluster of its own: a process for each server, on free ports"
          + " of",
      "this machine, gone at the end. On a cluster of yours only region-down is possible: the"
          + " drill",
      "can ask PD, but does not touch processes and networks that it did not start.",
      "",
      "The users write and read keys that begin with 'cairn-drill/', which are removed at the end.",
      "They repeat a call for up to 20 s, as the official clients do; what fails then is an error.",
      "Every acknowledged write must be there, and timestamps must rise.",
      "",
      "Exit code 0 only if nothing was lost, no user saw an error, and all went on in time.",
      "io-hang and slow-disk chart the throughput; in time means that 80 percent of it is back.",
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
public final class DrillCommand implements Callable<Integer> {
  /// How many users write to a cluster that is not the drill's own.
  private static final int FOREIGN_PLACES = 4;

  private static final int REPLICAS = 3;

  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(paramLabel = "DRILL", description = "What fails, see above.")
  private String what = "";

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Where the PD of your cluster is. Default: a cluster of its own.")
  private List<String> pd = List.of();

  @Option(
      names = "--stores",
      paramLabel = "N",
      description = "How many stores its own cluster has. Default: 3.")
  private int stores = REPLICAS;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description =
          "How many Regions its own cluster has; users write to every second. Default: 16.")
  private int regions = 16;

  @Option(names = "--repeat", paramLabel = "N", description = "How many times. Default: once.")
  private int repeat = 1;

  @Option(
      names = "--within",
      paramLabel = "SECONDS",
      description = "How long anything may stand still for a good verdict. Default: 30.")
  private int withinSeconds = 30;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Keep data and logs of its own cluster there. Default: removed at the end.")
  private @Nullable Path dataDir;

  @Option(names = "--json", description = "Only the verdict and the figures, as JSON.")
  private boolean json;

  @ArgGroup(exclusive = false, heading = "%nOptions of io-hang and slow-disk:%n")
  private @Nullable DiskDrillOptions diskOptions;

  DrillCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    var kind = kind();
    if (kind.isDiskDrill() && pd.isEmpty()) {
      return runDiskDrill(kind, diskOptions == null ? new DiskDrillOptions() : diskOptions);
    }
    if (diskOptions != null && !kind.isDiskDrill()) {
      throw new ParameterException(
          spec.commandLine(), kind.label() + " does not take the options of io-hang and slow-disk");
    }
    var verdict = pd.isEmpty() ? onOwn(kind) : onForeign(kind);
    if (json) {
      console.say(PdHttp.pretty(verdict.json()));
    } else {
      verdict.lines().forEach(console::say);
    }
    return verdict.isGood() ? Exit.OK : Exit.FAILED;
  }

  private Kind kind() {
    if (stores < REPLICAS || regions < 1 || regions > 999 || repeat < 1 || withinSeconds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--stores is at least 3, --regions 1 to 999, --repeat and --within at least 1");
    }
    return Kind.of(what)
        .orElseThrow(() ->
            new ParameterException(
                spec.commandLine(),
                "no drill '%s'; there are: %s"
                    .formatted(
                        what,
                        Arrays.stream(Kind.values())
                            .map(Kind::label)
                            .collect(Collectors.joining(", ")))));
  }

  private void show(String line) {
    if (!json) {
      console.say(line);
    }
  }

  private Verdict onForeign(Kind kind) {
    if (kind != Kind.REGION_DOWN) {
      throw new ParameterException(
          spec.commandLine(),
          kind.label()
              + " would have to touch processes or networks that the drill did not start: leave out"
              + " --pd, and it happens to a cluster of the drill's own");
    }
    return rounds(
        kind,
        pd,
        Load.places(FOREIGN_PLACES),
        new Site.Foreign(new PdHttp(pd, new JsonHttp(Load.PATIENCE, Tls.NONE))));
  }

  private Verdict onOwn(Kind kind) {
    try (var own = new DrillCluster(kind, stores, dataDir, null, console)) {
      own.start(Load.splitKeys(regions), this::show);
      var places = Load.places(regions);
      var used = places.stream().filter(place -> places.indexOf(place) % 2 == 0).toList();
      var site = new Site.Own(kind, own.fleet(), own.health(), regions - used.size());
      return rounds(kind, own.fleet().pdAddresses(), used, site);
    }
  }

  private int runDiskDrill(Kind kind, DiskDrillOptions options) throws InterruptedException {
    if (repeat > 1) {
      throw new ParameterException(
          spec.commandLine(),
          kind.label()
              + " does not take --repeat: PD keeps leaders off a store for minutes after its disk recovers");
    }
    try {
      options.validate(kind);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    int storeCount = options.pendingConfChange ? Math.max(stores, REPLICAS + 1) : stores;
    try (var own = new DrillCluster(kind, storeCount, dataDir, options.preload, console);
        CheckedWorkload workload =
            switch (options.workload) {
              case RAW -> new RawWorkload(own.connection(), regions);
              case TPCC -> new TpccWorkload(own.connection(), Load.PATIENCE);
            }) {
      own.start(workload.splitKeys(regions), this::show);
      var result =
          new DiskDrill(kind, options, own.fleet(), workload, this::show)
              .run(own.health(), withinSeconds);
      show("");
      (json ? List.of(PdHttp.pretty(result.json())) : result.lines()).forEach(console::say);
      writeChart(options.chartFile(kind), result);
      return result.isGood() ? Exit.OK : Exit.FAILED;
    }
  }

  private void writeChart(Path file, DiskDrillResult result) {
    try {
      Files.writeString(file, ThroughputChart.svg(result.title(), result.throughput()));
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "cannot write the chart " + file + ": " + e.getMessage(), e);
    }
    show("Chart: " + file);
  }

  private Verdict rounds(Kind kind, List<String> endpoints, List<String> places, Site site) {
    var within = Duration.ofSeconds(withinSeconds);
    var figures = new ArrayList<Figures>();
    try (var writers = Cluster.connect(endpoints, Load.PATIENCE, 1);
        var others = Cluster.connect(endpoints, Load.PATIENCE, 1)) {
      var scene = new Round.Scene(writers, others, places, within, this::show);
      for (int n = 1; n <= repeat; n++) {
        show("");
        figures.add(new Round(scene).run(System.currentTimeMillis() + "-" + n, site));
        if (repeat > 1) {
          show("Round %d of %d: %s".formatted(n, repeat, figures.getLast()));
        }
      }
    }
    show("");
    return new Verdict(kind, within, figures);
  }
}
