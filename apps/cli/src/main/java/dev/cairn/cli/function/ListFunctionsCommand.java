package dev.cairn.cli.function;

import dev.cairn.base.config.ByteSize;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn function list`.
@Command(
    name = "list",
    description = "Lists the deployed functions, and how many stores have loaded each.")
final class ListFunctionsCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Override
  public Integer call() {
    var table =
        new TextTable(
            "NAME", "VERSION", "BYTES", "TIME LIMIT", "MEMORY LIMIT", "STORES", "CALLERS");
    try (var cluster = flags.connect(1)) {
      for (var status :
          cluster.awaitPd(new FunctionCatalogClient(cluster.pd()).list(), flags.timeout())) {
        var function = status.getDefinition();
        int ready = status.getReadyStoresCount();
        table.row(
            function.getName(),
            function.getVersion(),
            status.getModuleBytes(),
            function.getCpuMillisMax() + "ms",
            new ByteSize(function.getMemoryBytesMax()),
            ready + "/" + (ready + status.getPendingStoresCount() + status.getStoreErrorsCount()),
            function.getCallersCount() == 0
                ? "(all)"
                : String.join(", ", function.getCallersList()));
        status
            .getStoreErrorsMap()
            .forEach((store, error) ->
                note("cairn: %s on store %d: %s".formatted(function.getName(), store, error)));
      }
    }
    table.lines().forEach(this::say);
    return Exit.OK;
  }
}
