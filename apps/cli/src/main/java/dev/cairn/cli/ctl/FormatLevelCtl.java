package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl format-level`.
@Command(
    name = "format-level",
    description = {"Shows the format level of the cluster and of each PD member and store.", ""},
    subcommands = {FormatLevelCtl.Hold.class, FormatLevelCtl.Release.class})
final class FormatLevelCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    var response = http().get("/format-level");
    if (!flags().json()) {
      say(
          "Format level: active %s, required %s, hold %s"
              .formatted(
                  response.path("active").asText(),
                  response.path("required").asText(),
                  response.path("hold").asText("none")));
    }
    var table = new TextTable("KIND", "ID", "NAME", "SUPPORTED", "MARKED", "STORE-NAME");
    for (var member : response.path("members")) {
      boolean isStore = member.path("kind").asText().equalsIgnoreCase("store");
      table.row(
          member.path("kind").asText(),
          member.path("id").asText(),
          member.path("name").asText(),
          member.path("supported").asText("unknown"),
          member.path("marked").asText("unknown"),
          isStore ? storeNames().name(member.path("id").asLong()) : "");
    }
    return show(response, table.dropLastColumnIfEmpty());
  }

  @Command(
      name = "hold",
      description = {"Keeps the format level from rising, so that a downgrade stays possible.", ""})
  static final class Hold extends PdChangeCommand {
    @Parameters(paramLabel = "LEVEL", description = "The highest level that the cluster may use.")
    private int level;

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("POST", "/format-level/hold", NODES.objectNode().put("level", level));
    }
  }

  @Command(
      name = "release",
      description = {"Removes the hold. Once the level has risen, older binaries are refused.", ""})
  static final class Release extends PdChangeCommand {
    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("DELETE", "/format-level/hold", null);
    }
  }
}
