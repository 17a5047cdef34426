package dev.cairn.cli.feed;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.DurationConverter;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.replicate.ReplicationState;
import dev.cairn.tools.replicate.Replicator;
import dev.cairn.tools.replicate.Standby;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `cairn replicate`.
@Command(
    name = "replicate",
    mixinStandardHelpOptions = true,
    description = {
      "Keeps a standby cluster up to date with a primary.",
      "",
      "It copies the transactional keys, and then their changes until the cut-over. Raw keys are not copied. A new standby must be empty, and nothing else may write to it. Run the command again to resume.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn replicate --from a:2379 --to b:2379",
      "  cairn replicate --to b:2379 --status",
      "  cairn replicate --from a:2379 --to b:2379 --cut-over",
      "  cairn replicate --to b:2379 --cut-over --force"
    })
public final class ReplicateCommand implements Callable<Integer> {
  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Mixin private final ReplicationFlags clusters = new ReplicationFlags();
  @Mixin private final BufferFlag buffer = new BufferFlag();

  @Option(
      names = "--status",
      description = "Print the standby's latest consistent timestamp and its lag.")
  private boolean status;

  @Option(
      names = "--cut-over",
      description =
          "Copy what the primary has committed so far, compare all keys, and end the replication. Stop its writers first.")
  private boolean cutOver;

  @Option(
      names = "--verify",
      description = "Compare all keys of the two clusters. Writers may keep running.")
  private boolean verify;

  @Option(names = "--skip-verify", description = "With --cut-over: do not compare the keys.")
  private boolean skipVerify;

  @Option(
      names = "--force",
      description =
          "With --cut-over: do not ask the primary. Commits that have not arrived are left out.")
  private boolean force;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = "--gc-ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long the primary's GC is held after the last progress. Default: 24h.")
  private Duration gcTtl = Duration.ofDays(1);

  ReplicateCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    require(!status || !cutOver, "specify --status or --cut-over, not both");
    require(!verify || !(status || cutOver), "specify --verify without --status and --cut-over");
    require(!skipVerify || cutOver, "--skip-verify requires --cut-over");
    require(!force || cutOver, "--force requires --cut-over");
    require(
        status || force || clusters.hasPrimary(),
        cutOver ? "specify --from, or --force if the primary is lost" : "specify --from");
    require(gcTtl.toSeconds() >= 10, "--gc-ttl must be at least 10s");
    long bufferBytes = buffer.bytes();
    try (var client = clusters.connectStandby()) {
      var standby = new Standby(client);
      if (status) {
        console.say(standby.state().describeWithLag());
      } else if (force) {
        reportCutOver(standby.cutOver());
      } else {
        replicate(standby, bufferBytes);
      }
    }
    return Exit.OK;
  }

  private void replicate(Standby standby, long bufferBytes) {
    try (var client = clusters.connectPrimary();
        var connection = clusters.primary().connect(1)) {
      var replicator =
          new Replicator(
              new Replicator.Primary(client, connection, clusters.keyspace(), gcTtl),
              standby,
              bufferBytes,
              console::note);
      if (cutOver) {
        reportCutOver(replicator.cutOver(!skipVerify));
      } else if (verify) {
        console.say(replicator.verify() + " keys are equal");
      } else {
        replicator.run();
        console.say("the standby was cut over");
      }
    }
  }

  private void reportCutOver(ReplicationState last) {
    console.say("cut over: " + last.describe());
  }

  private void require(boolean holds, String message) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
