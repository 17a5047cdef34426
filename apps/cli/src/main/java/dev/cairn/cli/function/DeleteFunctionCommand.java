package dev.cairn.cli.function;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.placement.FunctionCatalogClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `cairn function delete`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = "Deletes a function. The stores drop it within seconds.")
final class DeleteFunctionCommand implements Callable<Integer> {
  private final Console console;
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Parameters(index = "0", paramLabel = "NAME", description = "The function's name.")
  private String name = "";

  DeleteFunctionCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    try (var cluster = flags.connect(1)) {
      if (!cluster.awaitPd(new FunctionCatalogClient(cluster.pd()).delete(name), flags.timeout())) {
        throw new CairnException(ErrorCode.REQUEST_FAILED, "there is no function " + name);
      }
    }
    console.say(name + " is deleted.");
    console.note("a store may still run it until its next contact with PD");
    return Exit.OK;
  }
}
