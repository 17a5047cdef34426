package dev.cairn.cli.bench;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.RawKvClient;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.tools.bench.TxnBenchmark;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn bench txn`.
@Command(
    name = "txn",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "What transactions cost beside raw puts and gets. Both take turns, so that what else the"
          + " machine does slows them alike; take the ratios, not the figures.",
      "",
      "  put      a transaction of one key, which one request commits",
      "  commit   the median latency of a commit in two Regions, locks and all, with 16 callers",
      "           who take breaks: at full speed they would measure how long they queue for the",
      "           processor",
      "  get      the newest of ten versions",
      "  scan     all pairs of one Region in the order of their keys, by one caller",
      "",
      "Raw keys begin with 'bench-r/', those of transactions with 'bench-t/': a cluster can hold"
          + " both kinds, but no range of keys can.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench txn                       100,000 keys, 10 s for each figure",
      "  cairn bench txn commit                only that one",
      "  cairn bench txn --keys 1000000 --duration 30s"
    })
public final class BenchTxnCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Parameters(
      arity = "0..*",
      paramLabel = "KIND",
      description = "What to measure: put, commit, get or scan. Default: all.")
  private final List<String> kinds = new ArrayList<>();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "How many put and get at once. Default: 256.")
  private int callers = 256;

  @Option(names = "--keys", paramLabel = "N", description = "Of each kind. Default: 100000.")
  private int keys = 100_000;

  @Option(names = "--value-size", paramLabel = "BYTES", description = "Default: 128.")
  private int valueSize = 128;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "How long each figure is measured. Default: 10s.")
  private String duration = "10s";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description =
          "How long each runs before that, at full speed, and does not count: for so long Java"
              + " compiles what is new to it, and takes the processor for that. Default: 30s.")
  private String warmUp = "30s";

  BenchTxnCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (callers < 1 || keys < 1 || valueSize < 1) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--callers, --keys and --value-size take 1 or more");
    }
    for (var kind : kinds) {
      if (!TxnBenchmark.KINDS.contains(kind)) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "'%s' is none of %s".formatted(kind, String.join(", ", TxnBenchmark.KINDS)));
      }
    }
    TxnBenchmark.Times times;
    try {
      times = new TxnBenchmark.Times(DurationText.parse(warmUp), DurationText.parse(duration));
    } catch (IllegalArgumentException wrong) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(wrong.getMessage()), wrong);
    }
    try (var cluster = flags.connectForLoad();
        var port = new RemoteTxnCluster(cluster)) {
      var client = RemoteTxnCluster.client(port, TxnConfig.DEFAULT.withPatience(flags.timeout()));
      var raw = RawKvClient.retryingWrites(cluster, flags.timeout());
      new TxnBenchmark(kinds, callers, keys, valueSize, console::note, console::say)
          .run(cluster, raw, client, times);
      return Exit.OK;
    }
  }
}
