package dev.cairn.cli.function;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `cairn function delete`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(name = "delete", description = "Deletes a function. The stores drop it within seconds.")
final class DeleteFunctionCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Parameters(index = "0", paramLabel = "NAME", description = "The function's name.")
  private String name = "";

  @Override
  public Integer call() {
    try (var cluster = flags.connect(1)) {
      if (!cluster.awaitPd(new FunctionCatalogClient(cluster.pd()).delete(name), flags.timeout())) {
        throw new CairnException(ErrorCode.REQUEST_FAILED, "there is no function " + name);
      }
    }
    say(name + " is deleted.");
    note("a store may still run it until its next contact with PD");
    return Exit.OK;
  }
}
