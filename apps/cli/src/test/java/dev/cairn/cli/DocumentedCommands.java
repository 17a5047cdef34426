package dev.cairn.cli;

import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Console;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Parses the `cairn` command lines of a page with the real model, and runs none.
///
/// A line in a code block must be complete. Inline code may leave out required arguments. A word in
/// capitals stands for a value. Parsing stops at `...`, `COMMAND` or a word in square brackets.
final class DocumentedCommands {
  /// A command after the start of a line, a prompt, a shell operator or variable assignments.
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:^|[$|;&(]) *(?:\\w+=(?:\"[^\"]*\"|\\S*) +)*(?:\\S*/)?(cairn|tikv-server|pd-server)"
              + " +(?![ =])((?:\"[^\"]*\"|'[^']*'|[^|;&<>#)])*)");

  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\S)+");
  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z_]+)");
  private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z][A-Z_]*(,?(…|\\.{3}))?");
  private static final Pattern OMISSION = Pattern.compile("…|\\.{3}|COMMAND|\\[[^:]*");

  /// The placeholders for which `1` is not a valid value.
  private static final Map<String, String> SAMPLES = Map.of("KIND", "store-down");

  private static final Map<String, String> ALIASES =
      Map.of("tikv-server", "store ", "pd-server", "pd ");

  /// The launcher script runs these itself.
  private static final Set<String> LAUNCHER_COMMANDS =
      Set.of("test", "format", "build", "install", "release", "optimize");

  private final CommandLine model;

  DocumentedCommands() {
    var discard = new PrintWriter(Writer.nullWriter());
    model = Main.commandLine(new Console(discard, discard));
    collectErrors(model);
  }

  /// Otherwise a missing argument would hide an unknown one.
  private static void collectErrors(CommandLine command) {
    command.getCommandSpec().parser().collectErrors(true);
    command.getSubcommands().values().forEach(DocumentedCommands::collectErrors);
  }

  /// Each invalid command line with its error.
  List<String> errors(MarkdownPage page) {
    return Stream.concat(
            page.blockLines().stream().flatMap(code -> errors(expand(code, page), true)),
            page.inlineCode().stream().flatMap(code -> errors(expand(code, page), false)))
        .toList();
  }

  private Stream<String> errors(String code, boolean complete) {
    return COMMAND
        .matcher(code)
        .results()
        .map(found -> ALIASES.getOrDefault(found.group(1), "") + found.group(2))
        .flatMap(arguments -> check(arguments, complete).stream())
        .map(error -> code.strip() + ": " + error);
  }

  /// Expands the variables that the page sets as `NAME="..."`. Others become placeholders.
  private static String expand(String code, MarkdownPage page) {
    return VARIABLE
        .matcher(code)
        .replaceAll(use -> {
          var set = Pattern.compile("(?m)^" + use.group(1) + "=\"([^\"]*)\"").matcher(page.text());
          return Matcher.quoteReplacement(set.find() ? set.group(1) : use.group(1));
        });
  }

  private Optional<String> check(String line, boolean complete) {
    var words =
        WORD.matcher(line).results().map(word -> word.group().replaceAll("[\"']", "")).toList();
    var arguments =
        words.stream()
            .takeWhile(word -> !OMISSION.matcher(word).matches())
            .map(word ->
                PLACEHOLDER.matcher(word).matches() ? SAMPLES.getOrDefault(word, "1") : word)
            .toList();
    return arguments.isEmpty() || LAUNCHER_COMMANDS.contains(arguments.getFirst())
        ? Optional.empty()
        : parse(arguments, complete && arguments.size() == words.size());
  }

  private Optional<String> parse(List<String> arguments, boolean complete) {
    if (arguments.getFirst().equals("help") && arguments.size() > 1) {
      return parse(arguments.subList(1, arguments.size()), false);
    }
    var errors = new ArrayList<Exception>();
    for (var level = model.parseArgs(arguments.toArray(String[]::new));
        level != null;
        level = level.subcommand()) {
      var command = level.commandSpec().commandLine();
      errors.addAll(level.errors());
      // picocli overlooks these beside --help.
      if (!level.unmatched().isEmpty()) {
        errors.add(new UnmatchedArgumentException(command, level.unmatched()));
      }
      if (command.getCommand() instanceof CommandGroup
          && !level.hasSubcommand()
          && !level.isUsageHelpRequested()) {
        errors.add(new MissingParameterException(command, List.of(), "missing subcommand"));
      }
    }
    return errors.stream()
        .filter(error -> complete || !(error instanceof MissingParameterException))
        .findFirst()
        .map(Exception::getMessage);
  }
}
