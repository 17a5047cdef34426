package dev.cairn.cli.raw;

import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.raw.RawKvClient;
import dev.cairn.client.routing.PrefixRange;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn raw`.
@Command(
    name = "raw",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Reads and writes raw keys.",
      "",
      "Keys and values are text in which \\xHH stands for any byte and \\\\ for a backslash.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn raw put greeting 'hello, world'",
      "  cairn raw get greeting",
      "  cairn raw scan --prefix gree --limit 10",
      "  cairn raw put --pd 10.0.1.10:2379 --hex 00ff 0102"
    },
    subcommands = {
      RawCommand.Get.class,
      RawCommand.Put.class,
      RawCommand.Delete.class,
      RawCommand.Scan.class
    })
public final class RawCommand extends CommandGroup {
  private RawCommand() {}

  /// The flags common to all `cairn raw` commands.
  private static final class Flags {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();

    @Option(names = "--hex", description = "Read and print keys and values as hexadecimal.")
    private boolean hex;

    ClusterConnection connect() {
      return cluster.connect(1);
    }

    RawKvClient client(ClusterConnection connected) {
      return new RawKvClient(connected, cluster.timeout());
    }

    KeyText text() {
      return new KeyText(hex);
    }
  }

  /// `cairn raw get`.
  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Prints the value of a key; exits with 1 if it does not exist.")
  static final class Get implements Callable<Integer> {
    private final Console console;

    @Mixin private final Flags flags = new Flags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "KEY", description = "Key to read.")
    private String key = "";

    Get(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (var cluster = flags.connect()) {
        var value = flags.client(cluster).get(flags.text().parse(key, "KEY"));
        if (value.isEmpty()) {
          console.note("cairn: key not found: \"" + key + "\"");
          return Exit.FAILED;
        }
        console.say(flags.text().format(value.get()));
        return Exit.OK;
      }
    }
  }

  /// `cairn raw put`.
  @Command(
      name = "put",
      mixinStandardHelpOptions = true,
      description = "Sets the value of a key; returns when a quorum has it on disk.")
  static final class Put implements Callable<Integer> {
    @Mixin private final Flags flags = new Flags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "0", paramLabel = "KEY", description = "Key to write.")
    private String key = "";

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "1", paramLabel = "VALUE", description = "Value to write.")
    private String value = "";

    @Override
    public Integer call() {
      var keyBytes = flags.text().parse(key, "KEY");
      var valueBytes = flags.text().parse(value, "VALUE");
      try (var cluster = flags.connect()) {
        flags.client(cluster).put(keyBytes, valueBytes);
        return Exit.OK;
      }
    }
  }

  /// `cairn raw delete`.
  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a key if it exists.")
  static final class Delete implements Callable<Integer> {
    @Mixin private final Flags flags = new Flags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "KEY", description = "Key to delete.")
    private String key = "";

    @Override
    public Integer call() {
      try (var cluster = flags.connect()) {
        flags.client(cluster).delete(flags.text().parse(key, "KEY"));
        return Exit.OK;
      }
    }
  }

  /// `cairn raw scan`.
  @Command(
      name = "scan",
      mixinStandardHelpOptions = true,
      description = "Prints tab-separated keys and values in key order.")
  static final class Scan implements Callable<Integer> {
    private final Console console;

    @Mixin private final Flags flags = new Flags();

    @Option(
        names = "--from",
        paramLabel = "KEY",
        description = "Start key, inclusive. Default: the first key.")
    private String from = "";

    @Option(
        names = "--to",
        paramLabel = "KEY",
        description = "End key, exclusive. Default: no limit.")
    private String to = "";

    @Option(
        names = "--prefix",
        paramLabel = "KEY",
        description = "Only keys with this prefix; overrides --from and --to.")
    private @Nullable String prefix;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Maximum number of keys. Default: 100.")
    private int limit = 100;

    @Option(names = "--keys-only", description = "Print keys without values.")
    private boolean keysOnly;

    Scan(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      var text = flags.text();
      var begin = text.parse(prefix == null ? from : prefix, "start key");
      var end = prefix == null ? text.parse(to, "--to") : PrefixRange.end(begin);
      try (var cluster = flags.connect()) {
        for (var pair : flags.client(cluster).scan(begin, end, limit, keysOnly)) {
          var line = text.format(pair.getKey());
          console.say(keysOnly ? line : line + "\t" + text.format(pair.getValue()));
        }
        return Exit.OK;
      }
    }
  }
}
