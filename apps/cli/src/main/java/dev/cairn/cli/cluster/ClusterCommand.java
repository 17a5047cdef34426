package dev.cairn.cli.cluster;

import dev.cairn.cluster.ssh.SshPlatform;
import picocli.CommandLine.Command;

/// `cairn cluster`.
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Deploys and changes the cluster of a topology file, over SSH.",
      "",
      "Each change shows its plan first. Repeat an interrupted command to continue it.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn cluster deploy topology.toml",
      "  cairn cluster apply --dry-run topology.toml"
    },
    subcommands = {
      CheckCommand.class,
      ClusterCommand.Deploy.class,
      ClusterCommand.Apply.class,
      ClusterCommand.Upgrade.class,
      ClusterStatusCommand.class,
      LogsCommand.class,
      RestartCommand.class,
      ReplaceCommand.class,
      ReplaceCaCommand.class,
      MaintenanceCommand.class,
      PrometheusCommand.class,
      StopCommand.class,
      DestroyCommand.class
    })
public final class ClusterCommand {
  private ClusterCommand() {}

  /// `cairn cluster deploy`.
  @Command(name = "deploy", description = "Creates a cluster, and its CA if there is none.")
  static final class Deploy extends GoalCommand {
    @Override
    boolean mayCreateCluster() {
      return true;
    }
  }

  /// `cairn cluster apply`.
  @Command(
      name = "apply",
      description =
          "Adds, starts, reconfigures and removes servers until the cluster matches the file.")
  static final class Apply extends GoalCommand {}

  /// `cairn cluster upgrade`.
  @Command(
      name = "upgrade",
      description = "Like apply, but also changes the release, one server at a time.")
  static final class Upgrade extends GoalCommand {
    @Override
    boolean mayChangeRelease(SshPlatform platform) {
      return true;
    }
  }
}
