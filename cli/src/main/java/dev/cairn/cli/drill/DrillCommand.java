package dev.cairn.cli.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.server.ChildServer;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.drill.DiskDrillResult;
import dev.cairn.tools.drill.DrillRunner;
import dev.cairn.tools.drill.Kind;
import dev.cairn.tools.drill.ServerLauncher;
import dev.cairn.tools.drill.Verdict;
import dev.cairn.tools.io.PdHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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
  private int stores = DrillRunner.REPLICAS;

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
    var verdict = pd.isEmpty() ? runner().runOnOwnCluster(kind, repeat) : onForeign(kind);
    if (json) {
      console.say(PdHttp.pretty(verdict.json()));
    } else {
      verdict.lines().forEach(console::say);
    }
    return verdict.isGood() ? Exit.OK : Exit.FAILED;
  }

  private Kind kind() {
    if (stores < DrillRunner.REPLICAS
        || regions < 1
        || regions > 999
        || repeat < 1
        || withinSeconds < 1) {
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
    return runner().runOnExistingCluster(pd, repeat);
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
    return runner()
            .runDiskDrill(
                kind,
                options.toConfig(),
                result -> {
                  show("");
                  (json ? List.of(PdHttp.pretty(result.json())) : result.lines())
                      .forEach(console::say);
                  writeChart(options.chartFile(kind), result);
                })
        ? Exit.OK
        : Exit.FAILED;
  }

  private DrillRunner runner() {
    var layout = new DrillRunner.Layout(stores, regions, dataDir);
    return new DrillRunner(new ChildLauncher(), layout, withinSeconds, this::show, console::note);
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
      ChildServer.end(process);
    }
  }

  private void writeChart(Path file, DiskDrillResult result) {
    try {
      Files.writeString(file, result.svg());
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "cannot write the chart " + file + ": " + e.getMessage(), e);
    }
    show("Chart: " + file);
  }
}
