package dev.cairn.cli.bench;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.bench.BankBenchmark;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench bank`.
@Command(
    name = "bank",
    sortOptions = false,
    description = {
      "Runs concurrent transfers between accounts and checks that the total balance never"
          + " changes. All keys start with 'bench-bank/', and stay after the run.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench bank                          16 clients, 1000 accounts",
      "  cairn bench bank --accounts 10 --lock     high contention, pessimistic locks",
      "",
      "Exit codes: 0 the total was always correct, 1 it was not or no transfer committed."
    })
public final class BenchBankCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "Number of concurrent transfers. Default: 16.")
  private int callers = 16;

  @Option(
      names = "--accounts",
      paramLabel = "N",
      description = "Number of accounts, at least 2. Default: 1000.")
  private int accounts = 1000;

  @Option(
      names = "--lock",
      description = "Use pessimistic locks instead of retrying after a conflict.")
  private boolean lock;

  @Option(names = "--serializable", description = "Use serializable transactions.")
  private boolean serializable;

  @Option(
      names = "--extra-read",
      description = "Each transfer also reads a third account, which it does not write.")
  private boolean extraRead;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Measurement time. Default: 20s.")
  private String duration = "20s";

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException {
    requireValid(
        callers >= 1 && accounts >= 2, "--callers must be at least 1 and --accounts at least 2");
    var time = BenchOptions.duration(duration);
    try (var client = flags.clientBuilderForLoad().connect()) {
      var kind = new BankBenchmark.Transfers(lock, serializable, extraRead);
      var benchmark = new BankBenchmark(client.txn(), callers, accounts, kind, this::note, quiet);
      return benchmark.run(time, this::say) ? Exit.OK : Exit.FAILED;
    }
  }
}
