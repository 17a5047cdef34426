package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.TextTable;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl log`.
@Command(
    name = "log",
    description = {
      "Shows or changes the log level of all PD members.",
      "",
      "A change lasts until the member restarts. PD accepts it only from its own machine or"
          + " from a client with a certificate.",
      "",
      "For stores, use 'cairn ctl config set --store all log.level LEVEL'.",
      ""
    },
    footer = {"", "Examples:", "  cairn ctl log", "  cairn ctl log debug"})
final class LogCtl extends CtlSubcommand {
  private static final String PATH = "/admin/log";

  @Parameters(
      arity = "0..1",
      paramLabel = "LEVEL",
      description = "New level: debug, info, warn or error.")
  private @Nullable String level;

  @Override
  public Integer call() {
    int exit = Exit.OK;
    var response = JsonNodeFactory.instance.objectNode();
    var table = new TextTable("PD", "LEVEL");
    for (var member : http().members().members()) {
      var url = URI.create(member.clientUrl());
      var pd = flags().http(url.getAuthority());
      var name = member.name();
      try {
        if (level != null) {
          pd.send("POST", PATH, TextNode.valueOf(level));
        }
        var currentLevel = pd.get(PATH).asText();
        response.put(name, currentLevel);
        table.row(name, currentLevel);
      } catch (CairnException refused) {
        note(name + ": " + refused.getMessage());
        exit = Exit.FAILED;
      }
    }
    int shown = show(response, table);
    return exit == Exit.OK ? shown : exit;
  }
}
