package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;

/// Base of commands that send one change to PD and print the response.
abstract class PdChangeCommand extends CtlSubcommand {
  static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// Sends the change and returns PD's response.
  abstract JsonNode send(PdHttpClient pd);

  @Override
  public Integer call() {
    var response = send(http());
    say(flags().json() ? PdHttpClient.pretty(response) : response.asText());
    return Exit.OK;
  }
}
