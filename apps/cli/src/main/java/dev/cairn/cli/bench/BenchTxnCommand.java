package dev.cairn.cli.bench;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.bench.TxnBenchmark;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn bench txn`.
@Command(
    name = "txn",
    sortOptions = false,
    description = {
      "Compares the cost of transactions with raw puts and gets.",
      "",
      "The two alternate, so that background load affects both equally. Rely on the ratios"
          + " rather than the absolute numbers.",
      "",
      "  put      single-key transactions, committed in one request",
      "  commit   median latency of a commit across two Regions, including prewrite, with 16"
          + " paced",
      "           clients (unpaced clients would measure queueing for the CPU)",
      "  get      reads of the newest of ten versions",
      "  scan     an ordered scan of one Region by one client",
      "",
      "Raw keys start with 'bench-r/' and transactional keys with 'bench-t/', because the two"
          + " kinds cannot share a key range.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench txn                       100,000 keys, 10 s per measurement",
      "  cairn bench txn commit                only the commit comparison",
      "  cairn bench txn --keys 1000000 --duration 30s"
    })
public final class BenchTxnCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      arity = "0..*",
      paramLabel = "KIND",
      description = "Comparisons to run: put, commit, get or scan. Default: all.")
  private List<String> kinds = new ArrayList<>();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "Number of concurrent clients for put and get. Default: 256.")
  private int callers = 256;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of raw keys and of transactional keys. Default: 100000.")
  private int keys = 100_000;

  @Option(names = "--value-size", paramLabel = "BYTES", description = "Value size. Default: 128.")
  private int valueSize = 128;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Time of each measurement. Default: 10s.")
  private String duration = "10s";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description =
          "Warm-up time at full speed before each measurement, for JIT compilation. Default: 30s.")
  private String warmUp = "30s";

  @Override
  public Integer call() throws InterruptedException {
    requireValid(
        callers >= 1 && keys >= 1 && valueSize >= 1,
        "--callers, --keys and --value-size must be at least 1");
    for (var kind : kinds) {
      if (!TxnBenchmark.KINDS.contains(kind)) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "'%s' is not one of %s".formatted(kind, String.join(", ", TxnBenchmark.KINDS)));
      }
    }
    var times =
        BenchOptions.valid(
            () -> new TxnBenchmark.Times(DurationText.parse(warmUp), DurationText.parse(duration)));
    try (var client = flags.clientBuilderForLoad().connect()) {
      new TxnBenchmark(kinds, callers, keys, valueSize, this::note, this::say).run(client, times);
      return Exit.OK;
    }
  }
}
