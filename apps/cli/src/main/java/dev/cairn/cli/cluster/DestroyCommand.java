package dev.cairn.cli.cluster;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.cluster.ssh.TopologyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `cairn cluster destroy`.
@Command(
    name = "destroy",
    description =
        "Stops all servers, and deletes them and all their data from the hosts. Backups and the certificates stay.")
final class DestroyCommand extends TopologyCommand {
  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The cluster's name, instead of typing it.")
  private @Nullable String name;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var file = readFile(false);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var seen = controller.observe();
      var shutdown = new Shutdown(platform, controller, seen);
      shutdown.requireControl();
      var servers = seen.instances().stream().map(Instance::server).toList();
      servers.forEach(server -> requireOwn(server, seen, file));
      var plan = new ArrayList<String>();
      servers.forEach(server ->
          plan.add("delete " + server.name() + " at " + server.address() + " and its data"));
      plan.add("delete the cluster's files in " + file.settings().directory() + " on each host");
      showPlan(plan);
      if (dryRun) {
        return Exit.OK;
      }
      confirm(nameOf(file.settings()));
      shutdown.stop(waitTime);
      var kept = servers.stream().flatMap(server -> platform.destroy(server).stream()).toList();
      platform.destroyHosts();
      if (!kept.isEmpty()) {
        throw failure("the servers are deleted, but not all data: " + String.join("; ", kept));
      }
      report("the cluster is destroyed");
      return Exit.OK;
    }
  }

  /// A server that the file does not list may belong to another cluster, whose directory the file
  /// names by mistake.
  private static void requireOwn(Server server, Observation seen, TopologyFile file) {
    if (seen.isIn(Instance.State.UNREACHABLE, server)) {
      throw failure(server.name() + " is " + seen.problem(server) + "; nothing was deleted");
    }
    if (!seen.wanted().contains(server)) {
      throw failure(
          "%s on %s has the server %s, which is not the file's; nothing was deleted. Check 'directory' and 'certificates', or first finish 'cairn cluster apply'"
              .formatted(file.settings().directory(), server.address().host(), server.name()));
    }
  }

  private static String nameOf(TopologyFile.Settings settings) {
    return settings.name().isEmpty()
        ? String.valueOf(Path.of(settings.directory()).getFileName())
        : settings.name();
  }

  private void confirm(String expected) throws IOException {
    var answer =
        name != null
            ? name
            : ask("This cannot be undone. Type the cluster's name, " + expected + ", to continue:");
    if (!answer.equals(expected)) {
      throw failure("the cluster's name is '" + expected + "', so nothing was deleted");
    }
  }
}
