package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// Runs go-ycsb with 64 threads, records of one field and uniform requests.
final class GoYcsb {
  static final int THREADS = 64;

  private static final Pattern SUMMARY =
      Pattern.compile("(?m)^(\\w+) +- Takes\\(s\\): [\\d.]+, Count: (\\d+),");
  private static final Pattern ELAPSED =
      Pattern.compile("Run finished, takes (?:(\\d+)m(?!s))?([\\d.]+)(m?s)");

  /// The etcd driver takes the number of all keys after the start key for the number returned, and
  /// so reports nearly every scan that etcd has answered as an error. These count as successes.
  private static final Pattern ANSWERED_SCAN =
      Pattern.compile("unexpected number of result for key");

  @Option(
      names = "--go-ycsb",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Benchmark.Executable.class,
      description = "The go-ycsb program.")
  private String program = "";

  /// A finished run, with all that go-ycsb has printed.
  record Run(Results.Sample sample, String output) {}

  /// The arguments for the TiKV driver. `api` is `raw` or `txn`.
  static String tikvDriver(String api, String pd) {
    return "tikv -p tikv.type=%s -p tikv.pd=%s".formatted(api, pd);
  }

  static String etcdDriver(String endpoints) {
    return "etcd -p etcd.endpoints=" + endpoints;
  }

  /// @param arguments the phase, the driver and further flags
  Run run(Workspace workspace, String arguments, List<String> properties) throws IOException {
    var words =
        command(
            program,
            arguments
                + " --threads "
                + THREADS
                + " -p fieldcount=1 -p requestdistribution=uniform"
                // It prints errors only if not silent, and by default listens on all interfaces.
                + " -p silence=false -p debug.pprof=127.0.0.1:"
                + FreePorts.next());
    properties.forEach(property -> words.addAll(List.of("-p", property)));
    var before = Usage.cpu(workspace.servers());
    var output = workspace.run(words);
    double micros = Usage.cpu(workspace.servers()).minus(before).toNanos() / 1e3;
    return new Run(parse(output, micros), output);
  }

  static Results.Sample parse(String output, double serverMicros) throws IOException {
    long operations = ANSWERED_SCAN.matcher(output).results().count();
    long errors = -operations;
    for (var line = SUMMARY.matcher(summaryOf(output)); line.find(); ) {
      if (line.group(1).equals("TOTAL")) {
        operations += Long.parseLong(line.group(2));
      } else if (line.group(1).endsWith("_ERROR")) {
        errors += Long.parseLong(line.group(2));
      }
    }
    var elapsed = ELAPSED.matcher(output);
    if (operations == 0 || !elapsed.find()) {
      throw new IOException("go-ycsb reported no successful operation:\n" + output);
    }
    double seconds =
        (elapsed.group(1) == null ? 0 : 60 * Long.parseLong(elapsed.group(1)))
            + Double.parseDouble(elapsed.group(2)) / (elapsed.group(3).equals("ms") ? 1000 : 1);
    return new Results.Sample(operations / seconds, serverMicros / operations, errors);
  }

  /// What follows the reports of the intervals.
  static String summaryOf(String output) {
    return output.substring(Math.max(0, output.lastIndexOf("Run finished")));
  }
}
