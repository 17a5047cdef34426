package dev.cairn.cli.cluster;

import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.operator.CairnOperator;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/// `cairn operator`.
@Command(
    name = "operator",
    description = "Runs the Kubernetes operator for the CairnCluster resources of its namespace.")
public final class OperatorCommand extends CliCommand {
  private OperatorCommand() {}

  @Override
  public Integer call() {
    LogSetup.toStandardError("info");
    CairnOperator.start();
    return new CompletableFuture<Integer>().join();
  }
}
