package dev.cairn.it.saga;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.saga.RunState;
import dev.cairn.client.saga.RunStatus;
import dev.cairn.client.saga.StepAction;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A coordinator JVM is killed with one run at every step. A second JVM takes the runs over and is
/// killed at the same steps. Then this JVM recovers them.
final class SagaTakeoverIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final List<KillPoint> POINTS = KillPoint.all();

  @Test
  void runsKilledAtEveryStepEndAllDoneOrAllCompensated() {
    try (var client = CLUSTER.cluster().cairnClient().connect()) {
      killAtEveryPoint(client, "first");
      killAtEveryPoint(client, "second");

      var runs = new KillPointRuns(client, StepAction.NONE);
      var finished = new ArrayList<RunStatus>();
      RealCluster.awaiting("the recovery of every run")
          .until(() -> {
            runs.coordinator().recover().resumed().stream()
                .filter(RunStatus::isFinished)
                .forEach(finished::add);
            return finished.size() == POINTS.size();
          });

      for (var point : POINTS) {
        assertThat(runs.run(point).state())
            .as(point.id())
            .isEqualTo(point.fails() ? RunState.COMPENSATED : RunState.COMPLETED);
        assertThat(client.txn().snapshot().get(point.effectsKey()))
            .as(point.id())
            .contains(String.join(" ", KillPoint.calls(point.isTcc(), point.fails())));
        assertThat(token(client, "second", point)).isGreaterThan(token(client, "first", point));
      }
    }
  }

  private static void killAtEveryPoint(CairnClient client, String name) {
    try (var process = CoordinatorProcess.start(CLUSTER.cluster().pdAddresses(), name)) {
      RealCluster.awaiting("the " + name + " coordinator at every kill point")
          .untilAsserted(() ->
              assertThat(arrivals(client, name))
                  .as("its log: %s", process.output())
                  .hasSameSizeAs(POINTS));
      // Unlike `kill`, this leaves the input open, so only the signal ends the process.
      ProcessHandle.of(process.pid()).orElseThrow().destroyForcibly();
      assertThat(process.awaitExit(RealCluster.DEADLINE))
          .as("the exit code of SIGKILL")
          .isEqualTo(128 + 9);
    }
  }

  private static Map<String, String> arrivals(CairnClient client, String name) {
    var keys = POINTS.stream().map(point -> CoordinatorProcess.arrivalKey(name, point.id()));
    return client.txn().snapshot().batchGet(keys.toArray(String[]::new));
  }

  private static long token(CairnClient client, String name, KillPoint point) {
    var key = CoordinatorProcess.arrivalKey(name, point.id());
    return Long.parseLong(client.txn().snapshot().get(key).orElseThrow());
  }
}
