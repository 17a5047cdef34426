package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;

/// `cairn status`.
@Command(
    name = "status",
    description =
        "Shows the cluster's health, as the dashboard judges it. Exits with 1 unless it is healthy.")
public final class StatusCommand extends CtlSubcommand {
  @Override
  public Integer call() {
    var overview = http().get("/dashboard/api/overview");
    var verdict = overview.path("verdict").asText();
    var table =
        new TextTable("cluster", verdict)
            .row("PD members", healthy(overview.path("pds")))
            .row("stores", healthy(overview.path("stores")))
            .row("Regions", overview.at("/regions/total").asText());
    overview.path("writeFences").forEach(fence -> table.row("write fence", describe(fence)));
    overview
        .path("reasons")
        .forEach(
            reason -> table.row(reason.path("severity").asText(), reason.path("text").asText()));
    show(overview, table);
    return verdict.equals("healthy") ? Exit.OK : Exit.FAILED;
  }

  private static String describe(JsonNode fence) {
    var keyspace = fence.path("keyspace");
    return "%s refuses writes (%s)"
        .formatted(
            keyspace.isInt() ? "keyspace " + keyspace : "the cluster",
            fence.path("reason").asText());
  }

  private static String healthy(JsonNode nodes) {
    return nodes.path("healthy") + " of " + nodes.path("total") + " healthy";
  }
}
