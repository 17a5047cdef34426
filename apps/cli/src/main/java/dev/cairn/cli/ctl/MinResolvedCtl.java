package dev.cairn.cli.ctl;

import dev.cairn.net.pdapi.ClusterResponse;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;

/// `cairn ctl min-resolved-ts`.
@Command(
    name = "min-resolved-ts",
    description = {"Shows the minimum resolved ts over all stores.", ""})
final class MinResolvedCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    return showTable(
        "/min-resolved-ts",
        ClusterResponse.MinResolvedTs.class,
        response -> {
          long min = response.minResolvedTs();
          return new TextTable("MIN RESOLVED TS")
              .row(min == 0 ? "not yet reported by all stores" : min);
        });
  }
}
