package dev.cairn.cli.ctl;

import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;

/// `cairn ctl min-resolved-ts`.
@Command(
    name = "min-resolved-ts",
    description = {"Shows the minimum resolved ts over all stores.", ""})
final class MinResolvedCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    var response = http().get("/min-resolved-ts");
    boolean reported = response.path("min_resolved_ts").asLong() != 0;
    var table =
        new TextTable("MIN RESOLVED TS")
            .row(
                reported
                    ? response.path("min_resolved_ts").asText()
                    : "not yet reported by all stores");
    return show(response, table);
  }
}
