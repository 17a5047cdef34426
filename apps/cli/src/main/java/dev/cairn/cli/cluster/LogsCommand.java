package dev.cairn.cli.cluster;

import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.HostLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn cluster logs`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "logs",
    description =
        "Prints the end of the servers' logs, and their output, which says why one cannot start.")
final class LogsCommand extends CliCommand {
  @Mixin private final TopologyArgument topology = new TopologyArgument();

  @Parameters(
      index = "1..*",
      paramLabel = "SERVER",
      description = "Names of servers. Default: all.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = {"--lines", "-n"},
      paramLabel = "N",
      description = "Number of lines from the end of each log and output. Default: 20.")
  private int count = 20;

  @Option(
      names = {"--follow", "-f"},
      description = "Keep printing new lines, until interrupted.")
  private boolean follow;

  @Override
  public Integer call() {
    require(count >= 0, "--lines must not be negative");
    var file = topology.preview(true);
    var servers = select(file.topology().servers());
    var failed = new AtomicBoolean();
    Consumer<String> failures =
        reason -> {
          failed.set(true);
          note("error: " + reason);
        };
    try (var logs = new HostLogs(file)) {
      if (follow) {
        logs.follow(servers, count, this::print, failures);
      } else {
        logs.read(servers, count, this::print, failures);
      }
    }
    return failed.get() ? Exit.FAILED : Exit.OK;
  }

  private List<Server> select(List<Server> all) {
    var known = all.stream().map(Server::name).toList();
    for (var name : names) {
      require(
          known.contains(name),
          "the topology file has no server '%s'; it has %s"
              .formatted(name, String.join(", ", known)));
    }
    return all.stream().filter(server -> names.isEmpty() || names.contains(server.name())).toList();
  }

  private void print(HostLogs.Line line) {
    say(line.server() + (line.isOutput() ? " output: " : ": ") + line.text());
    // A closed pipe ends the command.
    console().checkOutput();
  }
}
