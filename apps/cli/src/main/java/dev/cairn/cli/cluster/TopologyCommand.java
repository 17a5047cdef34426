package dev.cairn.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Planner;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.net.channel.Deadline;
import dev.cairn.tools.io.ErrorLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows a plan, has it confirmed, and executes it.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
abstract class TopologyCommand extends CliCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private String lastReport = "";
  @Mixin private final TopologyArgument topology = new TopologyArgument();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--dry-run", description = "Only show the plan.")
  private boolean dryRun;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Give up after this long without progress. Default: 10m.")
  private Duration waitTime = Duration.ofMinutes(10);

  enum Goal {
    DEPLOY,
    APPLY,
    UPGRADE
  }

  final int converge(Goal goal) throws IOException, InterruptedException {
    var file = topology.read(goal == Goal.DEPLOY);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var planned = controller.observe();
      check(goal, Planner.next(planned), platform);
      if (platform.hasOtherRelease()) {
        note(
            "warning: a finished upgrade cannot be undone, unless you first run 'cairn ctl format-level hold'");
      }
      if (!confirm(planned.changes())) {
        return Exit.OK;
      }
      var progress = new ProgressTimeout(waitTime, SystemEnv.create().clock());
      while (true) {
        var seen = controller.observe();
        var step = Planner.next(seen);
        check(goal, step, platform);
        if (step instanceof Step.Act(var action, var server)
            && (action == Step.Action.REMOVE || action == Step.Action.RETIRE)
            && planned.surplus().stream().noneMatch(shown -> shown.key().equals(server.key()))) {
          throw failure(
              "the plan did not show the removal of " + server.name() + "; run the command again");
        }
        report(step.text());
        if (step instanceof Step.Done) {
          return Exit.OK;
        }
        if (progress.hasExpired(step, seen)) {
          throw failure(
              "no progress for "
                  + DurationText.of(waitTime)
                  + " ("
                  + step.text()
                  + "); run the command again to continue");
        }
        if (!tryExecute(controller, step, seen) || step instanceof Step.Wait) {
          Thread.sleep(POLL_INTERVAL);
        }
      }
    }
  }

  private static void check(Goal goal, Step step, SshPlatform platform) {
    platform.checkHostPlatforms();
    if (step instanceof Step.Blocked) {
      throw failure(step.text());
    }
    if (goal != Goal.DEPLOY
        && step instanceof Step.Act act
        && act.action() == Step.Action.BOOTSTRAP_PD) {
      throw failure(
          "the hosts have no cluster in this directory; 'cairn cluster deploy' creates one");
    }
    if (goal != Goal.UPGRADE && platform.hasOtherRelease()) {
      throw failure(
          "the servers have another release than the file; 'cairn cluster upgrade' changes it");
    }
  }

  private boolean tryExecute(Controller controller, Step step, Observation seen) {
    try {
      controller.execute(step, seen);
      return true;
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CONFIG_INVALID) {
        throw e;
      }
      note("  failed, will try again: " + ErrorLine.of(e));
      return false;
    }
  }

  final int stopAll() throws IOException, InterruptedException {
    var file = topology.read(false);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var seen = controller.observe();
      var running =
          seen.instances().reversed().stream()
              .filter(instance -> instance.state() != Instance.State.STOPPED)
              .toList();
      if (!confirm(running.stream().map(instance -> "stop " + instance.server().name()).toList())) {
        return Exit.OK;
      }
      // After an interrupted stop, the flush could not finish.
      if (seen.cluster().isKnown()
          && seen.instances().stream()
              .noneMatch(instance ->
                  instance.state() == Instance.State.STOPPED
                      || instance.state() == Instance.State.STOPPING)) {
        controller.flushLogBackup();
      }
      seen.instances().reversed().stream()
          .filter(instance -> instance.state() != Instance.State.UNREACHABLE)
          .forEach(instance -> platform.stop(instance.server()));
      var deadline = Deadline.in(waitTime, SystemEnv.create().clock());
      while (true) {
        var left =
            platform.inspect(seen.cluster()).stream()
                .filter(instance -> instance.state() != Instance.State.STOPPED)
                .toList();
        if (left.isEmpty()) {
          report("all servers are stopped");
          return Exit.OK;
        }
        if (deadline.expired()
            || left.stream().allMatch(instance -> instance.state() == Instance.State.UNREACHABLE)) {
          throw failure(
              "not stopped: "
                  + left.stream()
                      .map(instance -> (instance.server().name() + " " + instance.detail()).strip())
                      .collect(joining(", ")));
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /// Returns false for a dry run.
  private boolean confirm(List<String> changes) throws IOException {
    say(changes.isEmpty() ? "Plan: no changes" : "Plan:");
    changes.forEach(change -> say("  " + change));
    console().out().flush();
    if (!dryRun && !yes && !changes.isEmpty()) {
      note("Type yes to continue:");
      var answer = new BufferedReader(new InputStreamReader(console().in(), UTF_8)).readLine();
      if (answer == null || !answer.strip().equalsIgnoreCase("yes")) {
        throw failure("not confirmed, so no server was changed; --yes skips the question");
      }
    }
    return !dryRun;
  }

  private void report(String text) {
    if (!text.equals(lastReport)) {
      say(text);
      console().out().flush();
      lastReport = text;
    }
  }

  private static CairnException failure(String message) {
    return new CairnException(ErrorCode.REQUEST_FAILED, message);
  }
}
