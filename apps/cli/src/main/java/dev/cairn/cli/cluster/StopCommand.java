package dev.cairn.cli.cluster;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.ssh.SshPlatform;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn cluster stop`.
@Command(
    name = "stop",
    description =
        "Flushes the log backup and stops all servers. Their data stays, and apply starts them again.")
final class StopCommand extends TopologyCommand {
  @Mixin private final Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() throws IOException, InterruptedException {
    var file = readFile(false);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var seen = controller.observe();
      var shutdown = new Shutdown(platform, controller, seen);
      shutdown.requireControl();
      if (seen.instances().isEmpty()) {
        throw failure(
            "the hosts have no server in " + file.settings().directory() + "; check 'directory'");
      }
      if (confirmation.obtain(
          this, shutdown.running().stream().map(server -> "stop " + server.name()).toList())) {
        flushLog(controller, seen);
        shutdown.run(waitTime);
        report("all servers are stopped");
      }
      return Exit.OK;
    }
  }
}
