package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import picocli.CommandLine.Command;

/// `cairn ctl health`.
@Command(
    name = "health",
    description = {
      "Shows which PD members respond. Exits with 1 if any does not.",
      "",
      "PD is available while a majority of its members respond.",
      ""
    })
final class HealthCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    var response = http().get("/health");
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
    show(response, table);
    return allHealthy ? Exit.OK : Exit.FAILED;
  }
}
