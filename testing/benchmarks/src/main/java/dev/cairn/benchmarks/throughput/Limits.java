package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.limits.BareEngines;
import dev.cairn.benchmarks.limits.NullServer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/// Runs the programs that show what the load generator and the storage engine could do at most.
final class Limits {
  private Limits() {}

  /// Returns the address to use as PD's.
  static String startNullServer(Workspace workspace) {
    var address = Endpoint.free();
    workspace
        .startServer("null", jvm(NullServer.class, String.valueOf(address.port())), Map.of())
        .awaitReady(() -> Files.exists(workspace.directory().resolve(NullServer.READY_FILE)));
    return address.toString();
  }

  static Results.Sample runBareEngines(Workspace workspace, BareEngines.Load load)
      throws IOException {
    var output = workspace.run(jvm(BareEngines.class, load.arguments()));
    var result = BareEngines.RESULT.matcher(output);
    if (!result.find()) {
      throw new IOException("the engines reported no result:\n" + output);
    }
    return new Results.Sample(
        load.keys() * 1e9 / Long.parseLong(result.group(1)),
        Long.parseLong(result.group(2)) / 1e3 / load.keys(),
        0);
  }
}
