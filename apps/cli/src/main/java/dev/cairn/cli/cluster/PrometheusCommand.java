package dev.cairn.cli.cluster;

import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn cluster prometheus`.
@Command(
    name = "prometheus",
    description =
        "Writes Prometheus's configuration, with the alert rules and a client certificate, to the"
            + " directory 'prometheus' beside the file. Later changes of the cluster update it."
            + " Exits with 1 if a server does not give its metrics.")
final class PrometheusCommand extends CliCommand {
  @Mixin private final TopologyArgument topology = new TopologyArgument();

  @Override
  public Integer call() throws IOException {
    var files = topology.prometheusFiles(topology.preview(false));
    var _ = files.write();
    say("wrote " + files.directory());
    var problems = files.tryScrapes();
    problems.forEach(problem -> note("error: " + problem));
    return problems.isEmpty() ? Exit.OK : Exit.FAILED;
  }
}
