package dev.cairn.cli.cluster;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.MaintenanceEnd;
import dev.cairn.cluster.plan.MaintenanceStart;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.SshPlatform;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn cluster maintenance`.
@Command(
    name = "maintenance",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Takes one host out of service, and brings it back.",
    subcommands = {MaintenanceCommand.Start.class, MaintenanceCommand.End.class})
final class MaintenanceCommand {
  private MaintenanceCommand() {}

  /// A command about one host.
  abstract static class HostCommand extends GoalCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "1", paramLabel = "HOST", description = "The host, as the file names it.")
    private String host = "";

    final List<Server> servers(Observation seen) {
      var servers =
          seen.wanted().stream().filter(server -> server.address().host().equals(host)).toList();
      requireValid(!servers.isEmpty(), "the topology has no host '" + host + "'");
      return servers;
    }
  }

  /// `cairn cluster maintenance start`.
  @Command(
      name = "start",
      description =
          "Moves the leaders off a host and stops its servers, if the cluster can spare them. They stay stopped after a reboot.")
  static final class Start extends HostCommand {
    @Override
    boolean reachesTopology() {
      return false;
    }

    @Override
    Goal goal(Observation seen, Controller controller) {
      return new MaintenanceStart(servers(seen), controller::regionsNeeding);
    }
  }

  /// `cairn cluster maintenance end`.
  @Command(name = "end", description = "Like apply, but also starts the host's servers again.")
  static final class End extends HostCommand {
    /// An upgrade that has begun cannot go on without this command.
    @Override
    boolean mayChangeRelease(SshPlatform platform) {
      return platform.hasFileRelease();
    }

    @Override
    Goal goal(Observation seen, Controller controller) {
      return new MaintenanceEnd(servers(seen));
    }
  }
}
