package dev.cairn.cli.raw;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.backup.cluster.ExpiryClock;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.tools.transfer.ExpiringPairs;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// `cairn raw`.
@Command(
    name = "raw",
    description = {
      "Reads and writes raw keys.",
      "",
      "Keys and values are text in which \\xHH stands for any byte and \\\\ for a backslash.",
      "",
      DataFlags.SHARED_KEY_SPACE,
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn raw put greeting 'hello, world'",
      "  cairn raw get greeting",
      "  cairn raw put --keyspace shop --ttl 30m photo --stdin < photo.jpg",
      "  cairn raw get --keyspace shop photo --plain > photo.jpg",
      "  cairn raw scan --prefix gree --limit 10",
      "  cairn raw put --pd 10.0.1.10:2379 --hex 00ff 0102"
    },
    subcommands = {
      RawCommand.Get.class,
      RawCommand.Put.class,
      RawCommand.Delete.class,
      RawCommand.DeleteRange.class,
      RawCommand.Cas.class,
      RawCommand.Scan.class
    })
public final class RawCommand extends CommandGroup {
  private RawCommand() {}

  /// The flags common to all `cairn raw` commands.
  private static final class Flags {
    @Mixin private final DataFlags data = new DataFlags();

    @Option(names = "--hex", description = "Read and print keys and values as hexadecimal.")
    private boolean hex;

    CairnClient connect() {
      return data.connect();
    }

    KeyText text() {
      return new KeyText(hex);
    }
  }

  /// `cairn raw get`.
  @Command(
      name = "get",
      description = "Prints the value of a key; exits with 1 if it does not exist.")
  static final class Get extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final GetArguments arguments = new GetArguments();

    @Override
    public Integer call() {
      var key = arguments.key(flags.text());
      try (var client = flags.connect()) {
        return arguments.print(client.raw().get(key).orElse(null), flags.text(), console());
      }
    }
  }

  /// `cairn raw put`.
  @Command(
      name = "put",
      description = "Sets the value of a key; returns when a quorum has it on disk.")
  static final class Put extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final PutArguments arguments = new PutArguments();

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        converter = SecondsConverter.class,
        description =
            "Expire the key after this many seconds, or a time such as 30m. Needs storage.enable-ttl. Default: 0, never.")
    private Duration ttl = Duration.ZERO;

    @Override
    public Integer call() {
      var key = arguments.key(flags.text());
      var value = arguments.value(flags.text(), console());
      try (var client = flags.connect()) {
        if (ttl.isZero()) {
          client.raw().put(key, value);
        } else {
          client.raw().put(key, value, ttl);
        }
        return Exit.OK;
      }
    }
  }

  /// Accepts a number without a unit as seconds, which is how TiKV's clients give a TTL.
  public static final class SecondsConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        return DurationText.parse(text.matches("[0-9]+") ? text + "s" : text);
      } catch (IllegalArgumentException e) {
        var invalid = new TypeConversionException("expected seconds or " + e.getMessage());
        invalid.initCause(e);
        throw invalid;
      }
    }
  }

  /// `cairn raw delete`.
  @Command(name = "delete", description = "Deletes a key if it exists.")
  static final class Delete extends CliCommand {
    @Mixin private final Flags flags = new Flags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "KEY", description = "Key to delete.")
    private String key = "";

    @Override
    public Integer call() {
      var keyBytes = flags.text().bytes(key, "KEY");
      try (var client = flags.connect()) {
        client.raw().delete(keyBytes);
        return Exit.OK;
      }
    }
  }

  /// `cairn raw delete-range`.
  @Command(
      name = "delete-range",
      description = {
        "Deletes all keys with a prefix, or from one key up to another. Not atomic across Regions.",
        "",
        DataFlags.SHARED_KEY_SPACE,
        ""
      })
  static final class DeleteRange extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final RangeFlags range = new RangeFlags();

    @Override
    public Integer call() {
      requireValid(
          range.isBounded(), "specify either --prefix or both --from and --to, and no empty key");
      var keys = range.range(flags.text());
      try (var client = flags.connect()) {
        client.raw().deleteRange(keys);
        return Exit.OK;
      }
    }
  }

  /// `cairn raw cas`.
  @Command(
      name = "cas",
      description =
          "Sets a key if it has the expected value. Otherwise prints its value and exits with 1.")
  static final class Cas extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final PutArguments arguments = new PutArguments();

    @Option(
        names = "--expect",
        paramLabel = "VALUE",
        description = "Expected value. Default: the key must not exist.")
    private @Nullable String expected;

    @Override
    public Integer call() {
      var text = flags.text();
      var key = arguments.key(text);
      var value = arguments.value(text, console());
      var before = expected == null ? null : text.bytes(expected, "--expect");
      try (var client = flags.connect()) {
        var result = client.raw().compareAndSwap(key, before, value);
        if (result.swapped()) {
          return Exit.OK;
        }
        result.previous().ifPresent(previous -> text.say("", previous, console()));
        note(
            "cairn: not set, as the key "
                + (result.previous().isPresent() ? "has another value" : "does not exist"));
        return Exit.FAILED;
      }
    }
  }

  /// `cairn raw scan`.
  @Command(name = "scan", description = "Prints tab-separated keys and values in key order.")
  static final class Scan extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final ScanArguments arguments = new ScanArguments();

    @Override
    public Integer call() {
      var range = arguments.range(flags.text());
      try (var client = flags.connect()) {
        var scan = arguments.keysOnly() ? client.raw().scanKeys(range) : client.raw().scan(range);
        if (!arguments.isCopy()
            || (flags.data.keyspace(client) == null && !ExpiringPairs.isV1WithTtl(client, range))) {
          return arguments.print(scan, flags.text(), console());
        }
        try (var connection = flags.data.cluster().connect(1)) {
          var clock =
              ExpiryClock.of(
                  connection, SystemEnv.create().clock(), text -> note("warning: " + text));
          return arguments.print(
              scan,
              pairs -> new ExpiringPairs(client, pairs, clock::latestSeconds, () -> {}),
              flags.text(),
              console());
        }
      }
    }
  }
}
