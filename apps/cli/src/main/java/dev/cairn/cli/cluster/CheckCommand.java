package dev.cairn.cli.cluster;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.control.Finding;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.ssh.HostChecks;
import dev.cairn.cluster.ssh.MasterKeyCheck;
import dev.cairn.cluster.ssh.Problem;
import dev.cairn.cluster.ssh.SshPlatform;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn cluster check`.
@Command(
    name = "check",
    description =
        "Checks the hosts and the settings, as each change does first. Exits with 1 on an error.")
final class CheckCommand extends CliCommand {
  @Mixin private final TopologyArgument topology = new TopologyArgument();

  @Override
  public Integer call() throws IOException {
    var file = topology.preview(true);
    try (var platform = new SshPlatform(file, false);
        var controller = new Controller(file.topology(), platform)) {
      var seen = controller.observe();
      int warnings =
          requireHealthyHosts(platform, controller, seen, controller.review(seen), console());
      say(warnings == 0 ? "no errors or warnings" : "no errors; warnings: " + warnings);
      return Exit.OK;
    }
  }

  /// Prints all problems, and returns their number. Throws [CairnException] if one is an error.
  static int requireHealthyHosts(
      SshPlatform platform,
      Controller controller,
      Observation seen,
      List<Finding> findings,
      Console console) {
    platform.checkHostPlatforms();
    var problems =
        new ArrayList<>(MasterKeyCheck.run(platform, seen, controller.loadedKeys()::masterKeyId));
    problems.addAll(HostChecks.locate(platform, findings));
    problems.addAll(HostChecks.run(platform, seen));
    problems.forEach(problem -> console.note(problem.line()));
    long errors = problems.stream().filter(Problem::isError).count();
    if (errors > 0) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the checks found %d %s, so no server was changed"
              .formatted(errors, errors == 1 ? "error" : "errors"));
    }
    return problems.size();
  }
}
