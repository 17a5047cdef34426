package dev.cairn.cli.terminal;

import java.util.List;

/// A subcommand with its name, repeated here because reading the annotation is slow.
public record Subcommand(String name, Class<?> type) {
  /// The command with this name, or all if there is none. Building the model of every command takes
  /// longer than most commands run.
  public static List<Subcommand> namedOrAll(List<Subcommand> commands, String name) {
    var named = commands.stream().filter(command -> command.name.equals(name)).toList();
    return named.isEmpty() ? commands : named;
  }
}
