package dev.cairn.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs the suites in rounds. In each round every system gets a new cluster and the whole machine,
/// and the order of the systems is reversed from one round to the next.
@Command(name = "benchmarks/compare/run", mixinStandardHelpOptions = true)
public final class Compare implements Callable<Integer> {
  enum Suite {
    YCSB,
    RAW
  }

  private interface Turn {
    void run(Processes processes) throws IOException, InterruptedException;
  }

  @Option(names = "--etcd", required = true, description = "The etcd server to run.")
  private Path etcd = Path.of("");

  @Option(names = "--go-ycsb", description = "The go-ycsb program, for the suite ycsb.")
  private @Nullable Path goYcsb;

  @Option(names = "--suite", description = "ycsb or raw. Default: both.")
  private @Nullable Suite suite;

  @Option(names = "--rounds", description = "Default: 3.")
  private int rounds = 3;

  @Option(names = "--seconds", description = "Length of a run of the suite raw. Default: 20.")
  private int seconds = 20;

  @Option(names = "--svg", description = "Where to draw the results. Default: compare.svg.")
  private Path svg = Path.of("compare.svg");

  @Option(names = "--cairn", hidden = true)
  private String cairn = "";

  @Option(names = "--rheakv-class-path", hidden = true)
  private String rheaClassPath = "";

  @Option(names = "--work", hidden = true)
  private Path work = Path.of("");

  private Compare() {}

  public static void main(String[] args) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(
        new CommandLine(new Compare()).setCaseInsensitiveEnumValuesAllowed(true).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    var problem = validate();
    if (problem != null) {
      System.err.println(problem);
      return CommandLine.ExitCode.USAGE;
    }
    var results = new Results();
    var clusters = new Clusters(cairn, etcd.toAbsolutePath().toString(), rheaClassPath);
    var turns = new ArrayList<Turn>();
    if (suite != Suite.RAW && goYcsb != null) {
      var ycsb = new YcsbSuite(goYcsb.toAbsolutePath().toString(), clusters, results);
      turns.addAll(List.of(ycsb::runCairn, ycsb::runEtcd));
    }
    if (suite != Suite.YCSB) {
      var raw = new RawSuite(clusters, seconds, results);
      turns.addAll(List.of(raw::runCairn, raw::runEtcd, raw::runRhea));
    }
    for (int round = 0; round < rounds; round++) {
      for (var turn : round % 2 == 0 ? turns : turns.reversed()) {
        try (var processes = new Processes(work)) {
          turn.run(processes);
        }
      }
    }
    System.out.print(results.table());
    Files.writeString(svg, BarChart.svg(results));
    return CommandLine.ExitCode.OK;
  }

  private @Nullable String validate() {
    if (!Files.isExecutable(etcd)) {
      return "--etcd " + etcd + " is not a program";
    }
    if (suite != Suite.RAW && (goYcsb == null || !Files.isExecutable(goYcsb))) {
      return "the suite ycsb needs --go-ycsb with the path of that program; or give --suite raw";
    }
    return rounds < 1 || seconds < 6
        ? "--rounds must be at least 1, and --seconds at least 6"
        : null;
  }
}
