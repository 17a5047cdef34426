package dev.cairn.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.it.cluster.RealCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/// Turns a command of the manual into arguments that reach only a test's servers and directory.
final class LocalArguments {
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\S)+");
  private static final Set<String> PATH_LABELS = Set.of("FILE", "DIR", "URL");

  /// The commands that may lack `--pd`, because they have no default address.
  private static final String WITHOUT_PD =
      "--help|help|completion|cert|sim|gateway map|backup (list|verify)|log truncate|replicate|pd ";

  private final PrintWriter discard = new PrintWriter(Writer.nullWriter());
  private final CommandLine model = Main.commandLine(new Console(discard, discard));
  private final Path directory;

  LocalArguments(Path directory) {
    this.directory = directory;
  }

  /// Sets options, each given as `--flag` or `--flag=VALUE`, in place of those of the command.
  static String with(String command, String... options) {
    var result = command;
    for (var option : options) {
      var flag = option.split("=", 2)[0];
      var value = option.contains("=") ? " ('[^']*'|\"[^\"]*\"|\\S+)" : "(?= |$)";
      result = result.replaceAll(" " + flag + value, "") + " " + option.replaceFirst("=", " ");
    }
    return result;
  }

  /// The arguments for this cluster. Fails if an address of the manual would remain.
  List<String> of(String command, String pdAddresses) {
    var words = words(command);
    var parsed = model.parseArgs(words.toArray(String[]::new));
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    var spec = parsed.commandSpec();
    var paths = paths(parsed);
    words.replaceAll(word -> paths.contains(word) ? local(word) : word);
    var pd = spec.findOption("--pd");
    if (pd == null) {
      assertThat(command).as("a command without --pd").containsPattern("^(" + WITHOUT_PD + ")");
    } else if (parsed.hasMatchedOption(pd)) {
      words.set(words.indexOf(pd.originalStringValues().getFirst()), pdAddresses);
    } else {
      words.addAll(List.of("--pd", pdAddresses));
    }
    if (spec.findOption("--dir") != null && !parsed.hasMatchedOption("--dir")) {
      words.addAll(List.of("--dir", local("certs")));
    }
    if (spec.findOption("--timeout") != null && !parsed.hasMatchedOption("--timeout")) {
      words.add("--timeout=" + RealCluster.DEADLINE.toSeconds() + "s");
    }
    assertThat(words)
        .as("arguments with an address of the manual")
        .noneMatch(word -> word.matches(".*(s3://|:(2379|238\\d|201[68]\\d)\\b).*"));
    return words;
  }

  private static List<String> words(String command) {
    var words = new ArrayList<String>();
    WORD.matcher(command)
        .results()
        .forEach(word -> words.add(word.group().replaceAll("^([\"'])(.*)\\1$", "$2")));
    return words;
  }

  private static List<String> paths(ParseResult parsed) {
    return parsed.matchedArgs().stream()
        .filter(argument -> PATH_LABELS.contains(argument.paramLabel()))
        .flatMap(argument -> argument.originalStringValues().stream())
        .filter(path -> !path.equals("-") && !path.contains("://"))
        .toList();
  }

  /// A file that Cairn ships, or a path below the test's directory. The manual has three names for
  /// the directory of backups.
  private String local(String path) {
    var shipped = Manual.ROOT.resolve(path);
    return path.matches("(clients|deploy)/.*") && Files.isRegularFile(shipped)
        ? shipped.toString()
        : directory
            .resolve(path.replaceFirst("^(/mnt)?/backups/", "backup/").replaceFirst("^/+", ""))
            .toString();
  }
}
