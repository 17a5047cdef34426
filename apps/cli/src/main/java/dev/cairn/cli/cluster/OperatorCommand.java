package dev.cairn.cli.cluster;

import dev.cairn.cli.log.LogSetup;
import dev.cairn.operator.CairnOperator;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/// `cairn operator`.
@Command(
    name = "operator",
    mixinStandardHelpOptions = true,
    description = "Runs the Kubernetes operator for the CairnCluster resources of its namespace.")
public final class OperatorCommand implements Runnable {
  private OperatorCommand() {}

  @Override
  public void run() {
    LogSetup.toStandardError("info");
    CairnOperator.start();
    new CompletableFuture<Void>().join();
  }
}
