package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.net.pdapi.FormatLevelResponse;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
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
    return show("/format-level", FormatLevelResponse.class, this::lines);
  }

  private List<String> lines(FormatLevelResponse levels) {
    var table = new TextTable("KIND", "ID", "NAME", "SUPPORTED", "MARKED", "STORE-NAME");
    for (var member : levels.members()) {
      table.row(
          member.kind(),
          member.id(),
          member.name(),
          Objects.toString(member.supported(), "unknown"),
          Objects.toString(member.marked(), "unknown"),
          member.kind().equalsIgnoreCase("store") ? storeNames().name(member.id()) : "");
    }
    var summary =
        "Format level: active %s, required %s, hold %s"
            .formatted(levels.active(), levels.required(), Objects.toString(levels.hold(), "none"));
    return Stream.concat(Stream.of(summary), table.dropLastColumnIfEmpty().lines().stream())
        .toList();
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
