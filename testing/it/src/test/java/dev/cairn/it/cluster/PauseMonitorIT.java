package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class PauseMonitorIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.shared();

  private final RealCluster cluster = CLUSTER.cluster();

  @Test
  void stepsThatFailBecauseTheLeaderPausedAreRepeated() throws Throwable {
    var attempts = new AtomicInteger();
    PauseMonitor.repeatIfDisturbed(
        cluster,
        () -> {
          var store = cluster.awaitLeader(ByteString.EMPTY);
          var leader = cluster.replica(store, ByteString.EMPTY).peer();
          if (attempts.incrementAndGet() == 1) {
            store.process().pause();
            var next =
                RealCluster.awaiting("another leader")
                    .until(
                        () -> cluster.pdView().region(ByteString.EMPTY).getLeader(),
                        peer -> !peer.equals(leader));
            store.process().resume();
            assertThat(next).isEqualTo(leader);
          }
        });
    assertThat(attempts).hasValueGreaterThan(1);
  }

  @Test
  void aLastingFailureIsThrown() {
    var failure = new AssertionError("wrong result");
    assertThatThrownBy(() ->
            PauseMonitor.repeatIfDisturbed(
                cluster,
                () -> {
                  throw failure;
                }))
        .isSameAs(failure);
  }
}
