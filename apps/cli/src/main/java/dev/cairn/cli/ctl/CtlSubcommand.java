package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/// Base of the commands that take the [CtlFlags].
abstract class CtlSubcommand extends CliCommand {
  @Mixin private final CtlFlags flags = new CtlFlags();
  private @Nullable StoreNames storeNames;

  final CtlFlags flags() {
    return flags;
  }

  final PdHttpClient http() {
    return flags.http();
  }

  final StoreNames storeNames() {
    if (storeNames == null) {
      storeNames = new StoreNames(http(), spec().commandLine());
    }
    return storeNames;
  }

  /// Prints the table, or the response with `--json`.
  final int show(JsonNode response, TextTable table) {
    if (flags.json()) {
      say(PdHttpClient.pretty(response));
    } else {
      table.lines().forEach(this::say);
    }
    return Exit.OK;
  }

  /// Prints the table that `format` makes of PD's response, or the whole response with `--json`.
  final <T> int showTable(String path, Class<T> type, Function<T, TextTable> format) {
    return show(path, type, format.andThen(TextTable::lines));
  }

  /// Prints the lines that `format` makes of PD's response, or the whole response with `--json`.
  final <T> int show(String path, Class<T> type, Function<T, List<String>> format) {
    if (flags.json()) {
      say(PdHttpClient.pretty(http().get(path)));
    } else {
      format.apply(http().get(path, type)).forEach(this::say);
    }
    return Exit.OK;
  }
}
