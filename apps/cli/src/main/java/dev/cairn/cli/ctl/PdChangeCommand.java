package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// Base of commands that send one change to PD and print the response.
abstract class PdChangeCommand implements Callable<Integer> {
  static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Console console;

  @Mixin private final CtlFlags flags = new CtlFlags();

  PdChangeCommand(Console console) {
    this.console = console;
  }

  final Console console() {
    return console;
  }

  final CtlFlags flags() {
    return flags;
  }

  /// Sends the change and returns PD's response.
  abstract JsonNode send(PdHttpClient pd);

  @Override
  public Integer call() {
    var response = send(flags.http());
    console.say(flags.json() ? PdHttpClient.pretty(response) : response.asText());
    return Exit.OK;
  }
}
