package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Concurrent calls share messages to stores and to PD.
final class BatchingTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  @Test
  void waitingRequestsShareOneMessageAndGetTheirOwnResponses() {
    var raw = cluster.connect().raw().async();
    cluster.pd.gate = new CompletableFuture<>();
    var calls = new ArrayList<>(List.of(raw.get("0")));
    FakeCluster.until(() -> cluster.pd.storeLookups.get() > 0);
    IntStream.range(1, 100).forEach(i -> calls.add(raw.get(Integer.toString(i))));
    cluster.pd.gate.complete(true);
    for (int i = 0; i < calls.size(); i++) {
      assertThat(calls.get(i).join()).contains(Integer.toString(i));
    }
    assertThat(cluster.store.batchSizes).containsExactly(100);
    assertThat(cluster.meters.get("cairn.client.batch.size").summary().totalAmount())
        .isEqualTo(100);
  }

  @Test
  void waitingCallersShareATimestampRequest() throws InterruptedException {
    var txn = cluster.connect().txn();
    cluster.pd.gate = new CompletableFuture<>();
    Set<Long> timestamps = ConcurrentHashMap.newKeySet();
    var callers =
        IntStream.range(0, 30)
            .mapToObj(_ -> Thread.ofPlatform().start(() -> timestamps.add(txn.timestamp())))
            .toList();
    FakeCluster.until(
        () -> callers.stream().allMatch(caller -> caller.getState() == Thread.State.TIMED_WAITING));
    cluster.pd.gate.complete(true);
    for (var caller : callers) {
      caller.join();
    }
    assertThat(timestamps).hasSize(30);
    assertThat(cluster.pd.timestampBatches).hasSizeLessThan(10);
  }

  @Test
  void callbackMayMakeABlockingCall() {
    var raw = cluster.connect().raw();
    var calls =
        IntStream.range(0, 20)
            .mapToObj(_ -> raw.async().get("a").thenApply(_ -> raw.get("b")))
            .toList();
    calls.forEach(call -> assertThat(call.join()).contains("b"));
  }
}
