package dev.cairn.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.client.CairnClient;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.server.memory.JvmMemory;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/// Many callers of large values take turns at a store of 1 GiB. Their requests have the default
/// timeout, which is far shorter than the time for all of them.
final class LargeValueCallersIT {
  private static final byte[] RAW_KEY = "raw".getBytes(UTF_8);
  private static final byte[] TXN_KEY = "txn".getBytes(UTF_8);
  private static final byte[] VALUE = new byte[4 << 20];

  @Test
  void allCallsSucceedAndTheBreakerStaysClosed() throws InterruptedException, ExecutionException {
    var options = RealCluster.withStores(1).replicas(1).storeSettings("memory-usage-limit=1GiB");
    try (var cluster = options.build()) {
      cluster
          .stores()
          .getFirst()
          .process()
          .useJvmOptions(JvmMemory.of(ByteSize.ofMib(1024)).options());
      cluster.start();
      try (var client = cluster.cairnClient().connect()) {
        client.raw().put(RAW_KEY, VALUE);
        client.txn().execute(txn -> txn.put(TXN_KEY, VALUE));
      }
      try (var client =
          CairnClient.builder(cluster.pdAddresses())
              .connectTimeout(RealCluster.DEADLINE)
              .timeout(RealCluster.DEADLINE)
              .connect()) {
        getAtOnce(300, () -> client.raw().get(RAW_KEY).orElseThrow().length);
        getAtOnce(100, () -> client.txn().snapshot().get(TXN_KEY).orElseThrow().length);
        assertThat(client.breakerStates().values()).containsExactly(BreakerState.CLOSED);
      }
    }
  }

  private static void getAtOnce(int callers, Callable<Integer> get)
      throws InterruptedException, ExecutionException {
    try (var threads = Executors.newFixedThreadPool(callers)) {
      for (var length : threads.invokeAll(Collections.nCopies(callers, get))) {
        assertThat(length.get()).isEqualTo(VALUE.length);
      }
    }
  }
}
