package dev.cairn.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Clock;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgressTimeoutTest {
  private Duration now = Duration.ZERO;
  private final Clock clock =
      new Clock() {
        @Override
        public long monotonicNanos() {
          return now.toNanos();
        }

        @Override
        public long wallMillis() {
          return now.toMillis();
        }
      };
  private final ProgressTimeout timeout = new ProgressTimeout(Duration.ofMinutes(10), clock);

  @Test
  void aConversionIsAwaitedAsLongAsItAdvances() {
    assertThat(hasExpiredAnHourLater(Instance.State.RUNNING, "1 MiB")).isFalse();
    assertThat(hasExpiredAnHourLater(Instance.State.RUNNING, "2 MiB")).isFalse();
    assertThat(hasExpiredAnHourLater(Instance.State.RUNNING, "2 MiB")).isTrue();
    assertThat(hasExpiredAnHourLater(Instance.State.FAILING, "another error")).isTrue();
  }

  private boolean hasExpiredAnHourLater(Instance.State state, String detail) {
    var server = Server.decode("STORE s1 127.0.0.1:1 2 ca data");
    var instance = new Instance(server, state, false, false, false, detail);
    now = now.plusHours(1);
    return timeout.hasExpired(
        new Step.Wait("s1"),
        new Observation(
            List.of(server), List.of(instance), ClusterState.unknown("no PD"), List.of()));
  }
}
