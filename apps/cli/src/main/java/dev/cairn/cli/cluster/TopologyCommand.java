package dev.cairn.cli.cluster;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.ssh.TopologyFile;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that changes the cluster of a topology file. It shows its plan first.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
abstract class TopologyCommand extends CliCommand {
  static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private String lastReport = "";

  @Mixin final TopologyArgument topology = new TopologyArgument();

  @Option(names = "--dry-run", description = "Only show the plan.")
  boolean dryRun;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Give up after this long without progress. Default: 10m.")
  Duration waitTime = Duration.ofMinutes(10);

  /// A dry run issues no certificate.
  final TopologyFile readFile(boolean mayCreateCa) {
    return dryRun ? topology.preview(mayCreateCa) : topology.read(mayCreateCa);
  }

  final void showPlan(List<String> changes) {
    say(changes.isEmpty() ? "Plan: no changes" : "Plan:");
    changes.forEach(change -> say("  " + change));
    console().out().flush();
  }

  /// Returns an empty answer at the end of the input.
  final String ask(String question) {
    return console().ask(question);
  }

  /// Prints a line, unless it repeats the one before.
  final void report(String text) {
    if (!text.equals(lastReport)) {
      say(text);
      console().out().flush();
      lastReport = text;
    }
  }

  static CairnException failure(String message) {
    return new CairnException(ErrorCode.REQUEST_FAILED, message);
  }

  /// Call it before stopping all servers.
  void flushLog(Controller controller, Observation seen) {
    if (seen.cluster().isKnown()) {
      controller.flushLog().ifPresent(warning -> note("warning: " + warning));
    }
  }
}
