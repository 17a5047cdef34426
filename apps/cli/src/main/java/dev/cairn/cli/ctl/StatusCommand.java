package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.pd.tolerance.Failure;
import dev.cairn.tools.io.TextTable;
import java.util.List;
import picocli.CommandLine.Command;

/// `cairn status`.
@Command(
    name = "status",
    description = {
      "Shows the cluster's health, as the dashboard judges it. Exits with 1 unless it is healthy.",
      "",
      "It also shows the age of the last scheduled backup, and whether the cluster would survive the loss of any one store, PD member, host or zone. A loss that it would not survive does not change the exit code.",
      ""
    })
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
    if (!flags().json()) {
      say("");
      faultTolerance(overview.path("faultTolerance")).forEach(this::say);
    }
    return verdict.equals("healthy") ? Exit.OK : Exit.FAILED;
  }

  private static List<String> faultTolerance(JsonNode tolerance) {
    if (!tolerance.isObject()) {
      return List.of(
          "Cannot tell which losses the cluster survives: the PD leader runs an earlier release.");
    }
    var table = new TextTable("LOSS OF", "SURVIVED", "WHY");
    for (var failure : Failure.values()) {
      var answer = tolerance.path(failure.label());
      table.row(
          "one " + failure.noun(),
          answer.path("survives").asText(),
          answer.path("reason").asText());
      var remedy = answer.path("remedy").asText();
      if (!remedy.isEmpty()) {
        table.row("", "", remedy);
      }
    }
    return table.dropLastColumnIfEmpty().lines();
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
