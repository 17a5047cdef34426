package dev.cairn.it.exitcode;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Keeps [CommandTable] in step with the commands of `cairn`.
final class CommandTableTest {
  private final PrintWriter discard = new PrintWriter(Writer.nullWriter());
  private final CommandLine root = Main.commandLine(new Console(discard, discard));

  @Test
  void everyCommandHasARowOrAnExemptionAndNoneIsStale() {
    var commands = new TreeSet<String>();
    collect(root, commands);
    var covered = new TreeSet<String>();
    CommandTable.rows().forEach(row -> covered.add(commandOf(row.line())));

    assertThat(covered).doesNotContainAnyElementsOf(CommandTable.EXEMPT.keySet());
    covered.addAll(CommandTable.EXEMPT.keySet());
    assertThat(covered)
        .as("the commands in CommandTable")
        .containsExactlyInAnyOrderElementsOf(commands);
  }

  /// A command with subcommands counts too if it does more than ask for one.
  private static void collect(CommandLine command, Set<String> names) {
    if (command.getSubcommands().isEmpty() || command.getCommand() instanceof Callable) {
      names.add(name(command));
    }
    command.getSubcommands().values().forEach(subcommand -> collect(subcommand, names));
  }

  private String commandOf(String line) {
    var command = root;
    for (var word : List.of(line.split(" ", -1))) {
      if (!command.getSubcommands().containsKey(word)) {
        break;
      }
      command = command.getSubcommands().get(word);
    }
    return name(command);
  }

  private static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName().replaceFirst("^cairn ", "");
  }
}
