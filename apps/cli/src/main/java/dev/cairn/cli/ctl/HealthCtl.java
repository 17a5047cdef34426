package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn ctl health`.
@Command(
    name = "health",
    mixinStandardHelpOptions = true,
    description = {
      "Shows which PD members respond. Exits with 1 if any does not.",
      "",
      "PD is available while a majority of its members respond.",
      ""
    })
final class HealthCtl implements Callable<Integer> {
  private final Console console;

  @Mixin private final CtlFlags flags = new CtlFlags();

  HealthCtl(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var response = flags.http().get("/health");
    var table = new TextTable("NAME", "ID", "CLIENT URLS", "HEALTH");
    boolean allHealthy = true;
    for (var member : response) {
      boolean healthy = member.path("health").asBoolean();
      allHealthy &= healthy;
      var urls = new ArrayList<String>();
      member.path("client_urls").forEach(url -> urls.add(url.asText()));
      table.row(
          member.path("name").asText(),
          member.path("member_id").asText(),
          urls.isEmpty() ? "-" : String.join(",", urls),
          healthy ? "answers" : "does not answer");
    }
    flags.show(console, response, table);
    return allHealthy ? Exit.OK : Exit.FAILED;
  }
}
