package dev.cairn.cli.cluster;

import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Replacement;
import dev.cairn.cluster.ssh.SshPlatform;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn cluster replace`.
@Command(
    name = "replace",
    description =
        "Like apply, but also starts empty servers in the place of those that have lost their data,"
            + " as after a wiped disk or a reinstalled host. Waits until every Region has its replicas.")
final class ReplaceCommand extends GoalCommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "NAME",
      description = "Servers, or hosts for all their servers that have lost their data.")
  private List<String> names = new ArrayList<>();

  /// An upgrade that has begun cannot go on without this command.
  @Override
  boolean mayChangeRelease(SshPlatform platform) {
    return platform.hasFileRelease();
  }

  @Override
  Goal goal(Observation seen, Controller controller) {
    return Replacement.of(seen, names);
  }
}
