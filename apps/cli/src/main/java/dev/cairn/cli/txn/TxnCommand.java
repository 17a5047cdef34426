package dev.cairn.cli.txn;

import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.GetArguments;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.raw.PutArguments;
import dev.cairn.cli.raw.ScanArguments;
import dev.cairn.cli.raw.SnapshotFlag;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.CommandHint;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.server.trace.OtlpTraceExporter;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn txn`.
@Command(
    name = "txn",
    description = {
      "Reads and writes transactional keys.",
      "",
      "Keys and values are text in which \\xHH stands for any byte and \\\\ for a backslash.",
      "",
      DataFlags.SHARED_KEY_SPACE,
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn txn put greeting 'hello, world'",
      "  cairn txn get greeting",
      "  cairn txn get greeting --at -5m                  read the value of five minutes ago",
      "  cairn txn delete --prefix session/",
      "  cairn txn demo                                   a transfer, step by step"
    },
    subcommands = {
      TxnCommand.Get.class,
      TxnCommand.Put.class,
      TxnCommand.Delete.class,
      TxnCommand.Scan.class,
      DemoCommand.class
    })
public final class TxnCommand extends CommandGroup {
  private TxnCommand() {}

  /// The flags common to all `cairn txn` commands.
  private static final class Flags {
    @Mixin private final DataFlags data = new DataFlags();

    @Option(names = "--hex", description = "Read and print keys and values as hexadecimal.")
    private boolean hex;

    @Option(
        names = "--otlp-endpoint",
        paramLabel = "URL",
        description = {
          "Send traces to this OpenTelemetry collector, such as http://host:4318. Stores with"
              + " tracing.otlp-endpoint set add their own spans."
        })
    private String otlpEndpoint = "";

    KeyText text() {
      return new KeyText(hex);
    }

    int with(ToIntFunction<CairnClient> work) {
      if (otlpEndpoint.isEmpty()) {
        try (var client = data.connect()) {
          return work.applyAsInt(client);
        }
      }
      try (var collector = new OtlpTraceExporter(otlpEndpoint, "cairn-txn", "");
          var client = data.builder().tracer(collector.tracer()).connect()) {
        var rootSpan = collector.tracer().spanBuilder("cairn txn").startSpan();
        try (var _ = rootSpan.makeCurrent()) {
          return work.applyAsInt(client);
        } finally {
          rootSpan.end();
        }
      }
    }

    int write(Consumer<KvTransaction> change) {
      return with(client -> {
        client.txn().execute(change);
        return Exit.OK;
      });
    }
  }

  /// The flags of the commands that read.
  private static final class ReadFlags {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final SnapshotFlag at = new SnapshotFlag();

    int with(ToIntFunction<KvSnapshot> work) {
      return flags.with(client -> work.applyAsInt(at.snapshot(client)));
    }
  }

  /// `cairn txn get`.
  @Command(
      name = "get",
      description = "Prints the value of a key; exits with 1 if it does not exist.")
  static final class Get extends CliCommand {
    @Mixin private final ReadFlags reads = new ReadFlags();
    @Mixin private final GetArguments arguments = new GetArguments();

    @Override
    public Integer call() {
      var text = reads.flags.text();
      var key = arguments.key(text);
      return reads.with(
          snapshot -> arguments.print(snapshot.get(key).orElse(null), text, console()));
    }
  }

  /// `cairn txn put`.
  @Command(name = "put", description = "Sets the value of a key in one transaction.")
  static final class Put extends CliCommand {
    @Mixin private final Flags flags = new Flags();
    @Mixin private final PutArguments arguments = new PutArguments();

    @Override
    public Integer call() {
      var key = arguments.key(flags.text());
      var value = arguments.value(flags.text(), console());
      return flags.write(transaction -> transaction.put(key, value));
    }
  }

  /// `cairn txn delete`.
  @Command(
      name = "delete",
      description = {
        "Deletes a key, if it exists, in one transaction; or all keys with a prefix.",
        "A prefix takes one transaction for each batch of keys. Keys that are written meanwhile stay."
      })
  static final class Delete extends CliCommand {
    @Mixin private final Flags flags = new Flags();

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "Key to delete.")
    private @Nullable String key;

    @Option(
        names = "--prefix",
        paramLabel = "KEY",
        description = "Delete all keys with this prefix.")
    private @Nullable String prefix;

    @Override
    public Integer call() {
      if (key != null && prefix == null) {
        var keyBytes = flags.text().bytes(key, "KEY");
        return flags.write(transaction -> transaction.delete(keyBytes));
      }
      if (key != null || prefix == null) {
        throw usageError("specify either KEY or --prefix");
      }
      byte[] start = flags.text().bytes(prefix, "--prefix");
      require(start.length > 0, "--prefix must not be empty");
      var deletion =
          new PrefixDeletion(
              flags.data, Range.prefix(start), CommandHint.targetOptions(spec()), console());
      return flags.with(deletion::run);
    }
  }

  /// `cairn txn scan`.
  @Command(
      name = "scan",
      description = "Prints tab-separated keys and values of one snapshot in key order.")
  static final class Scan extends CliCommand {
    @Mixin private final ReadFlags reads = new ReadFlags();
    @Mixin private final ScanArguments arguments = new ScanArguments();

    @Override
    public Integer call() {
      var text = reads.flags.text();
      var range = arguments.range(text);
      return reads.with(snapshot -> arguments.print(snapshot.scan(range), text, console()));
    }
  }
}
