package dev.cairn.cli.sim;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.run.Simulation;
import dev.cairn.sim.run.SimulationReport;
import dev.cairn.sim.run.SimulationResult;
import dev.cairn.sim.run.SimulationSettings;
import dev.cairn.sim.run.Swarm;
import dev.cairn.sim.workload.WorkloadKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// `cairn sim`.
@Command(
    name = "sim",
    sortOptions = false,
    description = {
      "Runs a cluster in the deterministic simulator.",
      "",
      "PD, stores and clients run on one thread in virtual time, while the simulator injects"
          + " faults and checks invariants. The same seed and options always produce the same"
          + " run.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn sim                                  one run with a random seed",
      "  cairn sim --seed 42                        reproduce a run",
      "  cairn sim --seed 42 --trace - | less       print every event",
      "  cairn sim --seed 42 --picture run.html     draw the run as an HTML page",
      "  cairn sim --seed 42 --faults kill,one-way  inject only these faults",
      "  cairn sim --hours 24 --stores 5 --regions 10   simulate a day on a larger cluster",
      "  cairn sim --swarm --minutes 10             run seeds on all cores for 10 minutes",
      "  cairn sim --swarm --workload txn           run seeds with transactions",
      "  cairn sim --swarm --workload backup        run seeds that back up and restore",
      "  cairn sim --swarm --workload saga          run seeds with sagas and TCC",
      "  cairn sim --swarm --mistake lease-too-long   run until a checker catches this mutant",
      "  cairn sim --swarm --crash-in merge --seed 0 --seeds 1500   crash at each step of a merge",
      "  cairn sim --list                           list the faults and mutants",
      "",
      "Exit codes: 0 no violation, 1 an invariant was violated, 2 usage error."
    })
public final class SimCommand extends CliCommand {
  private static final double NANOS = 1e9;
  private static final long PROGRESS_EVERY_SEEDS = 100;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the run, or first seed of a swarm. Default: random.")
  private @Nullable Long seed;

  @Option(names = "--hours", paramLabel = "H", description = "Length of a run in virtual hours.")
  private @Nullable Double hours;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description =
          "Length of a run in virtual seconds, excluding setup and final recovery. Default: 60.")
  private @Nullable Long seconds;

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      description =
          "Comma-separated fault kinds, 'all' (all compatible kinds) or 'none'. Default: a random"
              + " subset.")
  private @Nullable String faults;

  @Option(
      names = "--stores",
      paramLabel = "N",
      description = "Use a standard cluster with N stores (3 to 9). Default: a random cluster.")
  private @Nullable Integer stores;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description = "Use a standard cluster with N Regions (1 to 20). Default: a random cluster.")
  private @Nullable Integer regions;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "Client workload: raw, txn (transactions), serializable (such transactions, with scans),"
              + " backup (both, with a log backup that is restored), saga (sagas and TCC with"
              + " crashing coordinators), feed (replayed watches), lock (a counter under a lock),"
              + " abort (transfers that are aborted) or function (counters with retried calls)."
              + " Default: raw.")
  private String workload = WorkloadKind.RAW.label();

  @Option(
      names = "--mistake",
      paramLabel = "NAME",
      description = "Enable a mutant, a deliberate bug that the checkers must catch. See --list.")
  private @Nullable String mutant;

  @Option(
      names = "--crash-in",
      paramLabel = "CHANGE",
      description =
          "Crash a store during one split, merge, snapshot or commit, with no other faults."
              + " Consecutive seeds cover each step.")
  private @Nullable String crashIn;

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "Write one line per event to FILE; '-' is standard output.")
  private @Nullable String trace;

  @Option(
      names = "--picture",
      paramLabel = "FILE",
      description = "Draw the run as an HTML page in FILE.")
  private @Nullable Path picture;

  @Option(names = "--swarm", description = "Run consecutive seeds in parallel until one fails.")
  private boolean swarm;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "With --swarm: time limit. Default: 1, or none with --seeds.")
  private @Nullable Double minutes;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "With --swarm: number of seeds to run.")
  private @Nullable Long seeds;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "With --swarm: number of threads. Default: one per core.")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(names = "--list", description = "List the fault kinds and mutants.")
  private boolean list;

  @Override
  public Integer call() {
    LogSetup.silence();
    if (list) {
      return list();
    }
    if (threads < 1) {
      throw usageError("--threads must be at least 1, not " + threads);
    }
    var settings = settings();
    if (swarm) {
      return runSwarm(settings);
    }
    return runSingle(settings);
  }

  private int list() {
    say("faults:");
    for (var kind : FaultKind.values()) {
      say(
          "  %-12s %s%s"
              .formatted(
                  kind.label(),
                  kind.description(),
                  kind.isOnByDefault() ? "" : " (only with --faults)"));
    }
    say("mutants (for --mistake):");
    for (var mutation : Mutant.values()) {
      say("  %-26s %s".formatted(mutation.label(), mutation.description()));
    }
    return Exit.OK;
  }

  private SimulationSettings settings() {
    long chosen = seed != null ? seed : ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    var settings =
        SimulationSettings.of(chosen)
            .with(parseLabel("workload", workload, WorkloadKind.values(), WorkloadKind::label));
    var change = crashIn;
    if (change != null) {
      settings = settings.crashingIn(parseOption(() -> CrashDrill.CrashPoint.of(change)));
    }
    if (hours != null) {
      settings = settings.withLength(Duration.ofMillis(Math.round(hours * 3_600_000)));
    } else if (seconds != null) {
      settings = settings.withLength(Duration.ofSeconds(seconds));
    }
    if (settings.length().isNegative() || settings.length().isZero()) {
      throw usageError("the length of a run must be positive");
    }
    var kinds = kinds();
    if (kinds.isPresent()) {
      settings = settings.with(kinds.get());
    }
    if (stores != null || regions != null) {
      settings = settings.with(shape());
    }
    var chosenMutant = mutant;
    return chosenMutant == null
        ? settings
        : settings.with(parseLabel("mutant", chosenMutant, Mutant.values(), Mutant::label));
  }

  private ClusterTopology shape() {
    int storeCount = stores != null ? stores : ClusterTopology.STORES_MIN;
    int regionCount = regions != null ? regions : 1;
    if (storeCount < ClusterTopology.STORES_MIN || storeCount > ClusterTopology.STORES_MAX) {
      throw outOfRange(
          "--stores", ClusterTopology.STORES_MIN, ClusterTopology.STORES_MAX, storeCount);
    }
    if (regionCount < 1 || regionCount > ClusterTopology.REGIONS_MAX) {
      throw outOfRange("--regions", 1, ClusterTopology.REGIONS_MAX, regionCount);
    }
    return ClusterTopology.withDefaults(storeCount, regionCount);
  }

  private ParameterException outOfRange(String option, int min, int max, int given) {
    return usageError("%s must be between %d and %d, not %d".formatted(option, min, max, given));
  }

  private Optional<Set<FaultKind>> kinds() {
    if (faults == null) {
      return Optional.empty();
    }
    var kinds = EnumSet.noneOf(FaultKind.class);
    if (faults.equals("all")) {
      kinds.addAll(FaultPlan.all());
    } else if (!faults.equals("none")) {
      for (String label : faults.split(",", -1)) {
        kinds.add(parseLabel("fault", label.strip(), FaultKind.values(), FaultKind::label));
      }
    }
    return Optional.of(parseOption(() -> FaultPlan.requireCompatible(kinds)));
  }

  private <T> T parseLabel(String what, String given, T[] values, Function<T, String> label) {
    var labels = Arrays.stream(values).map(label).toList();
    require(
        labels.contains(given),
        "unknown %s '%s'; valid values: %s".formatted(what, given, String.join(", ", labels)));
    return values[labels.indexOf(given)];
  }

  private <T> T parseOption(Supplier<T> lookUp) {
    try {
      return lookUp.get();
    } catch (IllegalArgumentException unknown) {
      throw usageError(String.valueOf(unknown.getMessage()));
    }
  }

  private int runSingle(SimulationSettings settings) {
    long startNanos = System.nanoTime();
    var result = trace == null ? Simulation.run(settings, null) : runWithTrace(settings, trace);
    double took = (System.nanoTime() - startNanos) / NANOS;
    SimulationReport.summary(result).forEach(this::note);
    note(
        String.format(
            Locale.ROOT,
            "took %.2f s, %.0f times faster than real time",
            took,
            result.stats().virtualNanos() / NANOS / took));
    return reportResult(result);
  }

  private SimulationResult runWithTrace(SimulationSettings settings, String target) {
    if (target.equals("-")) {
      var result = Simulation.run(settings, event -> console().out().println(event.line()));
      console().out().flush();
      return result;
    }
    try (var file = Files.newBufferedWriter(Path.of(target), StandardCharsets.UTF_8)) {
      return Simulation.run(
          settings,
          event -> {
            try {
              file.write(event.line());
              file.newLine();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (IOException | UncheckedIOException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot write the trace to " + target + ": " + e, e);
    }
  }

  private int reportResult(SimulationResult result) {
    writePicture(result);
    if (result.violation().isEmpty()) {
      note("no violations found");
      return Exit.OK;
    }
    SimulationReport.failure(result).forEach(this::say);
    say("to reproduce: " + SimulationReport.reproduceCommand(result));
    return Exit.FAILED;
  }

  private void writePicture(SimulationResult result) {
    if (picture != null) {
      try {
        Files.writeString(picture, SimulationReport.html(result));
      } catch (IOException e) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, "cannot write the picture to " + picture + ": " + e, e);
      }
    }
  }

  private int runSwarm(SimulationSettings settings) {
    double limitMinutes = minutes != null ? minutes : seeds != null ? Double.MAX_VALUE : 1;
    var limit =
        new Swarm.Limit(
            seeds != null ? seeds : Long.MAX_VALUE,
            (long) Math.min(limitMinutes * 60e9, Long.MAX_VALUE / 2.0));
    note(
        "swarm from seed %d on %d threads; to reproduce a run: cairn sim --seed N"
            .formatted(settings.seed(), threads));
    var progress = new SwarmProgress(console(), PROGRESS_EVERY_SEEDS);
    var outcome =
        new Swarm(SystemEnv.create(), settings, limit, progress::onRunFinished).run(threads);
    note(
        String.format(
            Locale.ROOT,
            "%,d seeds from %d, %.1f h of virtual time in %.1f s: %.0f times faster than real time",
            outcome.runs(),
            settings.seed(),
            outcome.virtualNanos() / 3600e9,
            outcome.realNanos() / NANOS,
            (double) outcome.virtualNanos() / outcome.realNanos()));
    if (outcome.failed().isEmpty()) {
      note("no violations found");
      return Exit.OK;
    }
    var failed = outcome.failed().get();
    SimulationReport.summary(failed).forEach(this::say);
    return reportResult(failed);
  }
}
