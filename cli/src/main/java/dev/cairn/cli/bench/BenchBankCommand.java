package dev.cairn.cli.bench;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.tools.bench.BankBenchmark;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench bank`.
@Command(
    name = "bank",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Moves money between accounts, a transaction each, and adds all accounts up meanwhile: the"
          + " sum must never change.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench bank                          16 callers, 1000 accounts",
      "  cairn bench bank --accounts 10 --lock     few accounts, locked before they are read",
      "",
      "Exit codes: 0 the sum was always right, 1 it was not, or nothing was done."
    })
public final class BenchBankCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "How many transfers go on at once. Default: 16.")
  private int callers = 16;

  @Option(names = "--accounts", paramLabel = "N", description = "2 or more. Default: 1000.")
  private int accounts = 1000;

  @Option(
      names = "--lock",
      description = "Lock accounts before they are read, instead of trying again after a conflict.")
  private boolean lock;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "How long to measure. Default: 20s.")
  private String duration = "20s";

  @Option(names = "--quiet", description = "No line each second.")
  private boolean quiet;

  BenchBankCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (callers < 1 || accounts < 2) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--callers takes 1 or more, --accounts 2 or more");
    }
    Duration time;
    try {
      time = DurationText.parse(duration);
    } catch (IllegalArgumentException wrong) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(wrong.getMessage()), wrong);
    }
    var config = TxnConfig.DEFAULT.withPatience(flags.timeout());
    try (var cluster = flags.connectForLoad();
        var port = new RemoteTxnCluster(cluster)) {
      var client = RemoteTxnCluster.client(port, config);
      var benchmark = new BankBenchmark(client, callers, accounts, lock, console::note, quiet);
      return benchmark.run(time, console::say) ? Exit.OK : Exit.FAILED;
    }
  }
}
