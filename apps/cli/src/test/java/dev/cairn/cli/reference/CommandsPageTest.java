package dev.cairn.cli.reference;

import static dev.cairn.cli.reference.GeneratedPage.escape;
import static dev.cairn.cli.reference.GeneratedPage.header;
import static dev.cairn.cli.reference.GeneratedPage.row;
import static java.util.stream.Collectors.joining;

import dev.cairn.cli.Main;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates `docs/reference/commands.md` from the commands' help and checks that it is current.
final class CommandsPageTest {
  private static final GeneratedPage PAGE = new GeneratedPage("docs/reference/commands.md");
  private static final String ARGUMENTS_HEADER = header("Argument", "Meaning");

  private final List<String> connectionRows =
      rows(CommandSpec.forAnnotatedObject(new ClusterFlags()).options());

  @Test
  void pageIsUpToDate() throws IOException {
    var discarded = new PrintWriter(Writer.nullWriter());
    var root = Main.commandLine(new Console(discarded, discarded)).getCommandSpec();

    PAGE.check(
        PAGE.template()
            .replace("{index}\n", index(root))
            .replace("{common}\n", table(rows(root.options())))
            .replace("{connection}\n", table(connectionRows))
            .replace("{commands}\n", sections(root, "##")));
  }

  private static Stream<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden());
  }

  private static String index(CommandSpec parent) {
    var rows = subcommands(parent).map(CommandsPageTest::indexRow).collect(joining());
    return rows.isEmpty() ? "" : header("Command", "Purpose") + rows;
  }

  private static String indexRow(CommandSpec command) {
    var link = "[`%s`](#%s)".formatted(command.name(), command.qualifiedName("-"));
    return row(link, escape(description(command).findFirst().orElseThrow()));
  }

  private String sections(CommandSpec parent, String level) {
    return subcommands(parent).map(command -> section(command, level)).collect(joining("\n"));
  }

  private String section(CommandSpec command, String level) {
    var options = command.options().stream().filter(option -> !isCommon(option)).toList();
    var rows = new ArrayList<>(rows(command.positionalParameters()));
    rows.addAll(rows(options));
    boolean connects = rows.containsAll(connectionRows);
    if (connects) {
      rows.removeAll(connectionRows);
    }
    return Stream.of(
            level + " " + command.qualifiedName() + "\n",
            "```\nUsage: " + synopsis(command) + "\n```\n",
            markdown(description(command)),
            table(rows),
            connects ? "Takes the [connection options](#connection-options).\n" : "",
            markdown(lines(command.usageMessage().footer())),
            index(command),
            sections(command, level + "#"))
        .filter(block -> !block.isEmpty())
        .collect(joining("\n"));
  }

  private static boolean isCommon(OptionSpec option) {
    return option.usageHelp() || option.versionHelp() || option.longestName().equals("--debug");
  }

  private static String synopsis(CommandSpec command) {
    var words = new ArrayList<>(List.of(command.qualifiedName()));
    command.options().stream()
        .filter(option -> option.required() && option.group() == null)
        .forEach(option -> words.add(syntax(option)));
    words.add("[OPTIONS]");
    command.positionalParameters().forEach(parameter -> words.add(syntax(parameter)));
    if (!command.subcommands().isEmpty()) {
      words.add(command.usageMessage().synopsisSubcommandLabel());
    }
    return String.join(" ", words);
  }

  private static String syntax(ArgSpec argument) {
    var label =
        new Help(CommandSpec.create(), Help.defaultColorScheme(Help.Ansi.OFF))
            .parameterLabelRenderer()
            .renderParameterLabel(argument, Help.Ansi.OFF, List.of())
            .plainString();
    if (argument instanceof OptionSpec option) {
      return String.join(", ", option.names()) + label;
    }
    return label;
  }

  private static List<String> rows(List<? extends ArgSpec> arguments) {
    return arguments.stream()
        .filter(argument -> !argument.hidden())
        .map(argument -> row("`" + syntax(argument) + "`", meaning(argument)))
        .toList();
  }

  private static String meaning(ArgSpec argument) {
    var text = escape(String.join(" ", argument.description()));
    var group = argument.group();
    if (group == null) {
      return text;
    }
    if (group.exclusive()) {
      return text
          + group.args().stream()
              .filter(other -> !other.equals(argument))
              .map(CommandsPageTest::syntax)
              .collect(joining("`, `", " Not with `", "`."));
    }
    return text + " (" + lines(group.heading()).collect(joining()).replace(":", "") + ")";
  }

  private static String table(List<String> rows) {
    return rows.isEmpty() ? "" : ARGUMENTS_HEADER + String.join("", rows);
  }

  private static Stream<String> description(CommandSpec command) {
    var usage = command.usageMessage();
    return Stream.concat(lines(usage.header()), lines(usage.description()));
  }

  /// Help texts are format strings.
  private static Stream<String> lines(String... help) {
    return String.join("\n", help).replace("%n", "\n").replace("%%", "%").lines();
  }

  /// Indented lines become code blocks, and the remark beside an example becomes a shell comment.
  private static String markdown(Stream<String> help) {
    var text =
        help.map(line -> line.startsWith(" ") ? line : escape(line))
            .collect(joining("\n", "", "\n"))
            .replaceAll("(?m)^( +cairn .*?\\S {2,})(?=[^-#\\s])", "$1# ")
            .replaceAll("(?m)(^ .*\n)+", "\n```\n$0```\n\n")
            .replaceAll("(?m)^  ", "")
            .replaceAll("\n{3,}", "\n\n")
            .strip();
    return text.isEmpty() ? "" : text + "\n";
  }
}
