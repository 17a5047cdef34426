package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.tools.io.TextTable;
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
    for (var member : PdJson.read("/health", response, MembersResponse.Health[].class)) {
      allHealthy &= member.health();
      table.row(
          member.name(),
          member.memberId(),
          member.clientUrls().isEmpty() ? "-" : String.join(",", member.clientUrls()),
          member.health() ? "answers" : "does not answer");
    }
    show(response, table);
    return allHealthy ? Exit.OK : Exit.FAILED;
  }
}
