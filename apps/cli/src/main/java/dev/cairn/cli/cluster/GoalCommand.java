package dev.cairn.cli.cluster;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.tools.io.ErrorLine;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/// Executes the steps to a [Goal], once the hosts have passed their checks and the plan is
/// confirmed.
abstract class GoalCommand extends TopologyCommand {
  @Mixin private final Confirmation confirmation = new Confirmation();

  /// Throws [CairnException] if the arguments do not fit the cluster.
  Goal goal(Observation seen, Controller controller) {
    return Goal.TOPOLOGY;
  }

  boolean mayCreateCluster() {
    return false;
  }

  boolean mayChangeRelease(SshPlatform platform) {
    return false;
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    var file = readFile(mayCreateCluster());
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var planned = controller.observe();
      var goal = goal(planned, controller);
      check(goal.next(planned), platform);
      var _ = CheckCommand.requireHealthyHosts(platform, planned, console());
      if (platform.hasOtherRelease()) {
        note(
            "warning: a finished upgrade cannot be undone, unless you first run 'cairn ctl format-level hold'");
      }
      if (confirmation.obtain(this, goal.changes(planned))) {
        reach(goal, planned, controller, platform);
        var prometheus = topology.prometheusFiles(file);
        if (prometheus.exist() && prometheus.write()) {
          say("updated " + prometheus.directory() + "; give it to Prometheus again");
        }
      }
      return Exit.OK;
    }
  }

  private void reach(Goal goal, Observation planned, Controller controller, SshPlatform platform)
      throws InterruptedException {
    var progress = new ProgressTimeout(waitTime, SystemEnv.create().clock());
    while (true) {
      var seen = controller.observe();
      var step = goal.next(seen);
      check(step, platform);
      if (step instanceof Step.Act(var action, var server)
          && (action == Step.Action.REMOVE || action == Step.Action.RETIRE)
          && goal.removals(planned).stream().noneMatch(shown -> shown.key().equals(server.key()))) {
        throw failure(
            "the plan did not show the removal of " + server.name() + "; run the command again");
      }
      report(step.text());
      if (step instanceof Step.Done) {
        return;
      }
      if (progress.hasExpired(step, seen)) {
        throw failure(
            "no progress for %s (%s); run the command again to continue"
                .formatted(DurationText.of(waitTime), step.text()));
      }
      if (!tryExecute(controller, step, seen, goal) || step instanceof Step.Wait) {
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private void check(Step step, SshPlatform platform) {
    platform.checkHostPlatforms();
    if (step instanceof Step.Blocked) {
      throw failure(step.text());
    }
    if (!mayCreateCluster()
        && step instanceof Step.Act act
        && act.action() == Step.Action.BOOTSTRAP_PD) {
      throw failure(
          "the hosts have no cluster in this directory; 'cairn cluster deploy' creates one");
    }
    if (!mayChangeRelease(platform) && platform.hasOtherRelease()) {
      throw failure(
          "the servers have another release than the file; 'cairn cluster upgrade' changes it");
    }
  }

  private boolean tryExecute(Controller controller, Step step, Observation seen, Goal goal) {
    try {
      controller.execute(step, seen, goal);
      return true;
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CONFIG_INVALID) {
        throw e;
      }
      note("  failed, will try again: " + ErrorLine.of(e));
      return false;
    }
  }
}
