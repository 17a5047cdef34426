package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.kvrpcpb.RawGetRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the monitor on a real election. [PauseMonitorTest] covers the kinds of failure.
@Tag("soak")
final class PauseMonitorIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.withStoreProcesses(3);

  private static final ByteString KEY = ByteString.copyFromUtf8("monitored");

  private final RealCluster cluster = CLUSTER.cluster();

  @Test
  void aRoutingErrorAfterAnElectionIsRepeatedAndReportedButAWrongValueIsNot() {
    var isFirst = new AtomicBoolean(true);
    var wrongValue = new AssertionError("wrong value");
    var repeats = new ArrayList<String>();
    assertThatThrownBy(() ->
            PauseMonitor.repeatIfDisturbed(
                cluster,
                entry -> repeats.add(entry.get("repeat")),
                () -> {
                  var deposed = deposeTheLeader();
                  if (!isFirst.getAndSet(false)) {
                    throw wrongValue;
                  }
                  var get = RawGetRequest.newBuilder().setContext(deposed.leaderContext());
                  TransientErrors.routed(deposed.stub().rawGet(get.setKey(KEY).build()));
                }))
        .isSameAs(wrongValue);
    assertThat(repeats).singleElement().asString().contains("attempt 1 of 3", "an election");
  }

  private Replica deposeTheLeader() {
    var store = cluster.awaitLeader(KEY);
    var leader = RealCluster.retrying("the leader", () -> cluster.replica(store, KEY));
    store.process().pause();
    try {
      RealCluster.awaiting("another leader")
          .until(() -> !cluster.pdView().region(KEY).getLeader().equals(leader.peer()));
    } finally {
      store.process().resume();
    }
    return leader;
  }
}
