package dev.cairn.cli.cluster;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.control.Finding;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.cluster.ssh.TopologyFile;
import dev.cairn.tools.io.ErrorLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/// Executes the steps to a [Goal], once the hosts have passed their checks and the plan is
/// confirmed.
abstract class GoalCommand extends TopologyCommand {
  static final String HOW_TO_RESTART = "run 'cairn cluster restart'";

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

  /// What the command does besides the goal, for the plan.
  List<String> furtherChanges(TopologyFile file) {
    return List.of();
  }

  /// Empty once the servers use the topology's certificates and master key.
  Optional<Step> awaitKeys(Controller controller, Observation seen) {
    return controller.loadedKeys().awaitTopology();
  }

  /// Whether the goal includes that all servers run as the topology says.
  boolean reachesTopology() {
    return true;
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    var file = readFile(mayCreateCluster());
    var further = furtherChanges(file);
    try (var platform = new SshPlatform(file, !dryRun);
        var controller = new Controller(file.topology(), platform)) {
      var planned = controller.observe();
      var goal = goal(planned, controller);
      check(goal.next(planned), platform);
      var findings = controller.review(planned);
      var _ = CheckCommand.requireHealthyHosts(platform, controller, planned, findings, console());

      if (platform.hasOtherRelease()) {
        note(
            "warning: a finished upgrade cannot be undone, unless you first run 'cairn ctl format-level hold'");
      }
      var changes = new ArrayList<>(goal.changes(planned));
      if (reachesTopology()) {
        platform.encryptionChange().ifPresent(changes::add);
        changes.addAll(Finding.texts(findings, Finding.Kind.DELETION));
      }
      changes.addAll(further);
      if (confirmation.obtain(this, changes.stream().distinct().toList())) {
        execute(file, goal, planned, controller, platform);
      }
      return Exit.OK;
    }
  }

  /// Executes the confirmed plan.
  void execute(
      TopologyFile file,
      Goal goal,
      Observation planned,
      Controller controller,
      SshPlatform platform)
      throws IOException, InterruptedException {
    reach(goal, planned, controller, platform);
    var _ = updatePrometheusFiles(file);
  }

  /// Returns whether they have changed.
  final boolean updatePrometheusFiles(TopologyFile file) throws IOException {
    var prometheus = topology.prometheusFiles(file);
    boolean hasChanged = prometheus.exist() && prometheus.write();
    if (hasChanged) {
      say("updated " + prometheus.directory() + "; give it to Prometheus again");
    }
    return hasChanged;
  }

  final void reach(Goal goal, Observation planned, Controller controller, SshPlatform platform)
      throws InterruptedException {
    var progress = new ProgressTimeout(waitTime, SystemEnv.create().clock());
    while (true) {
      var seen = controller.observe();
      var step = goal.next(seen);
      if (step instanceof Step.Done && reachesTopology()) {
        step = awaitKeys(controller, seen).orElse(step);
        if (step instanceof Step.Done done) {
          platform.dropPreviousMasterKeys();
          step = withKmsKeys(controller, done);
        }
      }
      check(step, platform);
      if (step instanceof Step.Act(var action, var server)
          && (action == Step.Action.REMOVE || action == Step.Action.RETIRE)
          && goal.removals(planned).stream().noneMatch(shown -> shown.key().equals(server.key()))) {
        throw failure(
            "the plan did not show the removal of " + server.name() + "; run the command again");
      }
      if (step instanceof Step.Configure setting && !planned.settings().contains(setting)) {
        refuseUnplannedDeletion(setting, controller.review(seen));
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

  /// A moved alias is only a warning here, so that it cannot hold up a repair.
  private Step withKmsKeys(Controller controller, Step.Done done) {
    var step = controller.loadedKeys().withKmsKeys(done, HOW_TO_RESTART);
    if (step instanceof Step.Blocked(var reason)) {
      note("warning: " + reason);
      return done;
    }
    return step;
  }

  /// A plan that was made while PD was down lacks the changes of its settings.
  private static void refuseUnplannedDeletion(Step.Configure step, List<Finding> findings) {
    if (Finding.texts(findings, Finding.Kind.DELETION).contains(step.text())) {
      throw failure("the plan did not show this step (" + step.text() + "); run the command again");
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
