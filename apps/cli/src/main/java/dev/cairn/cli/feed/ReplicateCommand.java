package dev.cairn.cli.feed;

import dev.cairn.base.error.CairnException;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.replicate.CutOver;
import dev.cairn.tools.replicate.Replicator;
import dev.cairn.tools.replicate.Standby;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn replicate`.
@Command(
    name = "replicate",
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
public final class ReplicateCommand extends CliCommand {
  @Mixin private final ReplicationFlags clusters = new ReplicationFlags();
  @Mixin private final BufferFlag buffer = new BufferFlag();

  @Option(
      names = "--status",
      description =
          "Print the standby's state and lag. Exit with 1 unless it is consistent, at most a minute behind, and has a replicator.")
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

  @Option(
      names = "--force-timestamp",
      description =
          "With --cut-over: advance the standby's timestamps past the primary's even by more than a day.")
  private boolean forceTimestamp;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = "--gc-ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long the primary's GC is held after the last progress. Default: 24h.")
  private Duration gcTtl = Duration.ofDays(1);

  @Override
  public Integer call() {
    require(!status || !cutOver, "specify --status or --cut-over, not both");
    require(!verify || !(status || cutOver), "specify --verify without --status and --cut-over");
    require(!skipVerify || cutOver, "--skip-verify requires --cut-over");
    require(!force || cutOver, "--force requires --cut-over");
    require(!forceTimestamp || cutOver, "--force-timestamp requires --cut-over");
    require(
        status || force || clusters.hasPrimary(),
        cutOver ? "specify --from, or --force if the primary is lost" : "specify --from");
    require(gcTtl.toSeconds() >= 10, "--gc-ttl must be at least 10s");
    long bufferBytes = buffer.bytes();
    try (var client = clusters.connectStandby()) {
      var standby = new Standby(client);
      if (status) {
        return printStatus(standby, bufferBytes);
      }
      return cutOver
          ? cutOver(standby, bufferBytes)
          : withPrimary(standby, bufferBytes, verify ? this::verify : this::replicate);
    }
  }

  private int printStatus(Standby standby, long bufferBytes) {
    var found = standby.status();
    if (clusters.hasPrimary()) {
      try {
        found = withPrimary(standby, bufferBytes, Replicator::status);
      } catch (CairnException e) {
        say("not checked against the primary: " + found.describe());
        throw e;
      }
    }
    say(found.describe());
    found.advice().ifPresent(this::warn);
    if (found.needsPrimaryCheck() && !clusters.hasPrimary()) {
      warn(
          "the primary's GC or a change outside transactions may have passed the standby; add --from to check that");
    }
    return found.isHealthy() ? Exit.OK : Exit.FAILED;
  }

  private int replicate(Replicator replicator) {
    replicator.run();
    say("the standby was cut over");
    return Exit.OK;
  }

  private int verify(Replicator replicator) {
    say(replicator.verify() + " keys are equal");
    var found = replicator.status();
    if (!found.isHealthy()) {
      warn("that is as of the standby's checkpoint: " + found.describe());
    }
    replicator.checkRawKeys().ifPresent(this::warn);
    return Exit.OK;
  }

  private int cutOver(Standby standby, long bufferBytes) {
    var target = clusters.standby();
    try (var http = new JsonHttpClient(target.timeout(), target.tls());
        var connection = target.connect(1)) {
      var ending =
          new CutOver(
              standby,
              new PdHttpClient(target.pd(), http),
              new BreakClient(connection.pd()),
              forceTimestamp,
              this::note);
      if (force) {
        var result = ending.force();
        say("cut over: " + result.summary());
        result.warnings().forEach(this::warn);
        return Exit.OK;
      }
      return withPrimary(
          standby,
          bufferBytes,
          replicator -> {
            say("cut over: " + replicator.cutOver(ending, !skipVerify));
            // Afterwards, since in API V1 this reads the keys of all long values.
            replicator.checkRawKeys().ifPresent(this::warn);
            return Exit.OK;
          });
    }
  }

  private <T> T withPrimary(Standby standby, long bufferBytes, Function<Replicator, T> work) {
    try (var client = clusters.connectPrimary();
        var connection = clusters.primary().connect(1)) {
      return work.apply(
          new Replicator(
              new Replicator.Primary(client, connection, clusters.keyspace(), gcTtl),
              standby,
              bufferBytes,
              this::note));
    }
  }

  private void warn(String text) {
    note("cairn: " + text);
  }
}
