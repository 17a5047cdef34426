package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.Console;
import dev.cairn.tools.io.TextTable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn ctl min-resolved-ts`.
@Command(
    name = "min-resolved-ts",
    mixinStandardHelpOptions = true,
    description = {"Shows the minimum resolved ts over all stores.", ""})
final class MinResolvedCtl implements Callable<Integer> {
  private final Console console;

  @Mixin private final CtlFlags flags = new CtlFlags();

  MinResolvedCtl(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var response = flags.http().get("/min-resolved-ts");
    boolean reported = response.path("min_resolved_ts").asLong() != 0;
    var table =
        new TextTable("MIN RESOLVED TS")
            .row(
                reported
                    ? response.path("min_resolved_ts").asText()
                    : "not yet reported by all stores");
    return flags.show(console, response, table);
  }
}
