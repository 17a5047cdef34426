package dev.cairn.cli.terminal;

import java.util.LinkedHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/// Builds the command lines that a command suggests.
public final class CommandHint {
  private static final Set<String> TARGET_OPTIONS =
      Set.of(
          "--pd",
          "--ca-path",
          "--cert-path",
          "--key-path",
          "--keyspace",
          "--api-v1",
          "--raw",
          "--hex",
          "--prefix",
          "--from",
          "--to");
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./:,@%+-]+");

  private CommandHint() {}

  /// The given options of a running command that select its cluster and keys, quoted for a shell.
  public static String targetOptions(CommandSpec command) {
    var words = new LinkedHashMap<String, String>();
    for (var level : command.root().commandLine().getParseResult().asCommandLineList()) {
      for (var option : level.getParseResult().matchedOptions()) {
        var name = option.longestName();
        if (!TARGET_OPTIONS.contains(name)) {
          continue;
        }
        if (!option.typeInfo().isBoolean()) {
          words.put(name, name + " " + quote(String.join(",", option.originalStringValues())));
        } else if (option.<Boolean>getValue()) {
          words.put(name, name);
        }
      }
    }
    return String.join(" ", words.values());
  }

  private static String quote(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
