package dev.cairn.cli.cluster;

import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Restart;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn cluster restart`.
@Command(
    name = "restart",
    description =
        "Like apply, but also restarts servers, one at a time and while all others are ready.")
final class RestartCommand extends GoalCommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      index = "1..*",
      paramLabel = "NAME",
      description = "Servers or hosts. Default: all servers.")
  private List<String> names = new ArrayList<>();

  @Override
  Goal goal(Observation seen, Controller controller) {
    return new Restart(names.isEmpty() ? seen.wanted() : seen.named(names));
  }
}
