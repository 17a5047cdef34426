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
import java.util.Set;
import java.util.TreeSet;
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

  @Option(
      names = "--skip-unreachable",
      description = "Leave the hosts that cannot be reached as they are.")
  private boolean skipsUnreachable;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var file = readFile(false);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var all = controller.observe();
      var skipped = skippedHosts(all);
      var seen = all.withoutHosts(skipped);
      var shutdown = new Shutdown(platform, controller, seen);
      shutdown.requireControl();
      var servers = seen.instances().stream().map(Instance::server).toList();
      servers.forEach(server -> requireOwn(server, seen, file));
      var plan = new ArrayList<String>();
      servers.forEach(server ->
          plan.add("delete " + server.name() + " at " + server.address() + " and its data"));
      plan.add("delete the cluster's files in " + file.settings().directory() + " on each host");
      skipped.forEach(host -> plan.add("leave " + host + " as it is"));
      showPlan(plan);
      if (dryRun) {
        return Exit.OK;
      }
      confirm(nameOf(file.settings()));
      flushLog(controller, seen);
      shutdown.stop(waitTime);
      var kept = servers.stream().flatMap(server -> platform.destroy(server).stream()).toList();
      if (!platform.destroyHostsExcept(skipped) && servers.isEmpty()) {
        throw failure(
            "the hosts have no cluster in " + file.settings().directory() + "; check 'directory'");
      }
      if (!kept.isEmpty()) {
        throw failure("the servers are deleted, but not all data: " + String.join("; ", kept));
      }
      report(
          "the cluster is destroyed"
              + (skipped.isEmpty() ? "" : ", except on " + String.join(", ", skipped)));
      return Exit.OK;
    }
  }

  private Set<String> skippedHosts(Observation seen) {
    var hosts = new TreeSet<String>();
    for (var instance : seen.instances()) {
      if (instance.state() != Instance.State.UNREACHABLE) {
        continue;
      }
      if (!skipsUnreachable) {
        throw failure(
            "%s is %s; nothing was deleted, and --skip-unreachable leaves its host out"
                .formatted(instance.server().name(), seen.problem(instance.server())));
      }
      hosts.add(instance.server().address().host());
    }
    return hosts;
  }

  /// A server that the file does not list may belong to another cluster, whose directory the file
  /// names by mistake.
  private static void requireOwn(Server server, Observation seen, TopologyFile file) {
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

  private void confirm(String expected) {
    var answer =
        name != null
            ? name
            : ask("This cannot be undone. Type the cluster's name, " + expected + ", to continue:");
    if (!answer.equals(expected)) {
      throw failure("the cluster's name is '" + expected + "', so nothing was deleted");
    }
  }
}
