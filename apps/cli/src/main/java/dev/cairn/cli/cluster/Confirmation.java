package dev.cairn.cli.cluster;

import java.util.List;
import picocli.CommandLine.Option;

/// The question whether to execute a plan.
final class Confirmation {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /// Shows the plan, and throws unless it is confirmed. Returns false for a dry run.
  boolean obtain(TopologyCommand command, List<String> changes) {
    command.showPlan(changes);
    if (!command.dryRun
        && !yes
        && !changes.isEmpty()
        && !command.ask("Type yes to continue:").equalsIgnoreCase("yes")) {
      throw TopologyCommand.failure(
          "not confirmed, so no server was changed; --yes skips the question");
    }
    return !command.dryRun;
  }
}
