package dev.cairn.cli.txn;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.Snapshot;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.server.trace.OtlpTraceExporter;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn txn`.
@Command(
    name = "txn",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Reads and writes transactional keys, which are separate from raw keys.",
      "",
      "Keys and values are text in which \\xHH stands for any byte and \\\\ for a backslash.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn txn put greeting 'hello, world'",
      "  cairn txn get greeting",
      "  cairn txn get greeting --at 449370113941962753   read at a past timestamp",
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
    @Mixin private final ClusterFlags cluster = new ClusterFlags();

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

    <T> T with(Function<TxnClient, T> work) {
      var config = TxnConfig.DEFAULT.withPatience(cluster.timeout());
      try (var connected = cluster.connect(1);
          var transport = new RemoteTxnCluster(connected)) {
        return otlpEndpoint.isEmpty()
            ? work.apply(RemoteTxnCluster.client(transport, config))
            : traced(transport, config, work);
      }
    }

    private <T> T traced(
        RemoteTxnCluster transport, TxnConfig config, Function<TxnClient, T> work) {
      try (var collector = new OtlpTraceExporter(otlpEndpoint, "cairn-txn", "")) {
        var rootSpan = collector.tracer().spanBuilder("cairn txn").startSpan();
        try (var _ = rootSpan.makeCurrent()) {
          return work.apply(RemoteTxnCluster.client(transport, config, collector.tracer()));
        } finally {
          rootSpan.end();
        }
      }
    }

    int write(Consumer<Transaction> change) {
      return with(client -> {
        var transaction = client.begin();
        change.accept(transaction);
        return switch (transaction.commit()) {
          case CommitOutcome.Committed _ -> Exit.OK;
          case CommitOutcome.RolledBack(var reason) ->
              throw new CairnException(
                  ErrorCode.REQUEST_FAILED,
                  "transaction rolled back, nothing was written: " + reason);
          case CommitOutcome.Unknown(var reason) ->
              throw new CairnException(
                  ErrorCode.REQUEST_FAILED,
                  "transaction outcome unknown, it may or may not have committed: " + reason);
        };
      });
    }
  }

  /// The flags of the commands that read.
  private static final class ReadFlags {
    @Mixin private final Flags flags = new Flags();

    @Option(
        names = "--at",
        paramLabel = "TIMESTAMP",
        description = "Read the snapshot at this PD timestamp. Default: now.")
    private @Nullable Long at;

    <T> T with(Function<Snapshot, T> work) {
      return flags.with(client -> work.apply(client.at(at == null ? client.now() : at)));
    }
  }

  /// `cairn txn get`.
  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Prints the value of a key; exits with 1 if it does not exist.")
  static final class Get implements Callable<Integer> {
    private final Console console;

    @Mixin private final ReadFlags reads = new ReadFlags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "KEY", description = "Key to read.")
    private String key = "";

    Get(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      var text = reads.flags.text();
      var keyBytes = text.parse(key, "KEY");
      var value = reads.with(snapshot -> snapshot.get(keyBytes));
      if (value.isEmpty()) {
        console.note("cairn: key not found: \"" + key + "\"");
        return Exit.FAILED;
      }
      console.say(text.format(value.get()));
      return Exit.OK;
    }
  }

  /// `cairn txn put`.
  @Command(
      name = "put",
      mixinStandardHelpOptions = true,
      description = "Sets the value of a key in one transaction.")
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
      return flags.write(transaction -> transaction.put(keyBytes, valueBytes));
    }
  }

  /// `cairn txn delete`.
  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a key, if it exists, in one transaction.")
  static final class Delete implements Callable<Integer> {
    @Mixin private final Flags flags = new Flags();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "KEY", description = "Key to delete.")
    private String key = "";

    @Override
    public Integer call() {
      var keyBytes = flags.text().parse(key, "KEY");
      return flags.write(transaction -> transaction.delete(keyBytes));
    }
  }

  /// `cairn txn scan`.
  @Command(
      name = "scan",
      mixinStandardHelpOptions = true,
      description = "Prints tab-separated keys and values of one snapshot in key order.")
  static final class Scan implements Callable<Integer> {
    private final Console console;

    @Mixin private final ReadFlags reads = new ReadFlags();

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

    Scan(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      var text = reads.flags.text();
      var begin = text.parse(prefix == null ? from : prefix, "start key");
      var end = prefix == null ? text.parse(to, "--to") : PrefixRange.end(begin);
      for (var pair : reads.with(snapshot -> snapshot.scan(begin, end, limit))) {
        console.say(text.format(pair.getKey()) + "\t" + text.format(pair.getValue()));
      }
      return Exit.OK;
    }
  }
}
