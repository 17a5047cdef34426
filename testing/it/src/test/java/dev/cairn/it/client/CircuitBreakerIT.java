package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.PauseMonitor;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TransientException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The default circuit breaker against a hung and a killed store that leads the Region.
@Tag("full")
final class CircuitBreakerIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("counter");
  private static final int CALLERS = 6;

  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.withStoreProcesses(3);

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final CairnClient client = connect(meters);
  private int rounds;

  private static CairnClient connect(MeterRegistry meters) {
    return CairnClient.builder(CLUSTER.cluster().pdAddresses())
        .timeout(RealCluster.DEADLINE)
        .connectTimeout(RealCluster.DEADLINE)
        .metrics(meters)
        .connect();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void hungStore() {
    passThroughAllStates("hung/", CairnProcess::pause, CairnProcess::resume);
  }

  @Test
  void killedStore() {
    passThroughAllStates("killed/", CairnProcess::kill, CairnProcess::start);
  }

  @Test
  void aPlannedRestartOpensNoBreakerAndFailsNoRawWrite(TestReporter reporter) throws Throwable {
    // A pause can cause an election, which leaves writes undetermined.
    PauseMonitor.repeatIfDisturbed(
        CLUSTER.cluster(), reporter, CircuitBreakerIT::writeDuringARestart);
  }

  private static void writeDuringARestart() {
    var cluster = CLUSTER.cluster();
    cluster.awaitReplicated();
    var leader = cluster.awaitLeader(KEY);
    var meters = new SimpleMeterRegistry();
    var isRestarted = new AtomicBoolean();
    try (var client = connect(meters)) {
      client.raw().put("restart", "0");
      Runnable write =
          () -> {
            while (!isRestarted.get()) {
              client.raw().put("restart", "1");
            }
          };
      var writers =
          IntStream.range(0, CALLERS)
              .mapToObj(_ -> CompletableFuture.runAsync(write, Thread::startVirtualThread))
              .toList();
      try {
        leader.process().stop(RealCluster.DEADLINE);
      } finally {
        isRestarted.set(true);
        leader.process().start();
      }
      var failures =
          writers.stream()
              .map(writer -> catchThrowable(writer::join))
              .filter(Objects::nonNull)
              .toList();
      cluster.awaitServing(leader, RealCluster.DEADLINE);
      if (!failures.isEmpty()) {
        throw new TransientException("a write failed", failures.getFirst());
      }
      assertThat(meters.find("cairn.client.breaker.transitions").counters()).isEmpty();
    }
  }

  @Test
  void lockWaitsDoNotOpenIt(TestReporter reporter) throws Throwable {
    // A pause lets the lock expire.
    PauseMonitor.repeatIfDisturbed(CLUSTER.cluster(), reporter, CircuitBreakerIT::waitForAHeldLock);
  }

  private static void waitForAHeldLock() {
    var meters = new SimpleMeterRegistry();
    var builder =
        CairnClient.builder(CLUSTER.cluster().pdAddresses())
            .timeout(Duration.ofSeconds(4))
            .name("waiter")
            .metrics(meters);
    try (var client = connect(meters);
        var holder = client.txn().beginPessimistic();
        var waiter = builder.connect()) {
      holder.put("held", "1");
      var waits =
          IntStream.range(0, CALLERS)
              .mapToObj(_ -> waiter.txn().transactPessimisticAsync(txn -> txn.get("held")))
              .toList();
      var failures = waits.stream().map(wait -> catchThrowable(wait::join)).toList();
      try {
        // Heartbeats have kept the lock beyond its TTL.
        assertThat(holder.commit()).isPositive();
      } catch (ConflictException e) {
        throw new TransientException("the holder's lock timed out", e);
      }
      failures.forEach(
          failure -> assertThat(failure).hasCauseInstanceOf(UnavailableException.class));
      assertThat(meters.find("cairn.client.breaker.transitions").counters()).isEmpty();
    }
  }

  private void passThroughAllStates(
      String prefix, Consumer<CairnProcess> fault, Consumer<CairnProcess> repair) {
    var cluster = CLUSTER.cluster();
    cluster.awaitReplicated();
    var victim = cluster.awaitLeader(KEY);
    long id = cluster.replica(victim, KEY).peer().getStoreId();
    awaitClosed(id, prefix);

    fault.accept(victim.process());
    try {
      RealCluster.awaiting("an open breaker")
          .until(() -> {
            var calls =
                CompletableFuture.runAsync(() -> increment(prefix), Thread::startVirtualThread);
            var wasOpen = new AtomicBoolean();
            RealCluster.awaiting("the calls")
                .until(() -> {
                  wasOpen.compareAndSet(false, isIn(id, BreakerState.OPEN));
                  return calls.isDone();
                });
            calls.join();
            return wasOpen.get();
          });
      RealCluster.awaiting("a half-open breaker").until(() -> isIn(id, BreakerState.HALF_OPEN));
      double opened = transitions(id, "open");
      RealCluster.awaiting("a failed probe")
          .until(() -> {
            increment(prefix);
            return transitions(id, "open") > opened;
          });
    } finally {
      repair.accept(victim.process());
    }
    cluster.awaitServing(victim, RealCluster.DEADLINE);
    awaitClosed(id, prefix);

    assertThat(transitions(id, "half_open")).isGreaterThanOrEqualTo(2);
    assertThat(transitions(id, "closed")).isPositive();
    assertThat(client.txn().snapshot().scan(Range.prefix(prefix)))
        .hasSize(CALLERS)
        .allMatch(pair -> pair.valueString().equals(Integer.toString(rounds)));
  }

  /// A store has no gauge until it has got a request.
  private void awaitClosed(long store, String prefix) {
    RealCluster.awaiting("a closed breaker")
        .until(() -> {
          increment(prefix);
          return client.breakerStates().containsKey(store) && isIn(store, BreakerState.CLOSED);
        });
  }

  /// Increments a counter for each caller, and reads it at a follower so that every store gets
  /// requests.
  private void increment(String prefix) {
    rounds++;
    IntStream.range(0, CALLERS)
        .mapToObj(caller ->
            client
                .txn()
                .transactAsync(txn -> {
                  var key = prefix + caller;
                  var value = txn.get(key);
                  assertThat(client.txn().snapshot().withReadMode(ReadMode.FOLLOWER).get(key))
                      .isEqualTo(value);
                  txn.put(key, Integer.toString(Integer.parseInt(value.orElse("0")) + 1));
                  return true;
                }))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /// Whether both the client and its gauge report this state.
  private boolean isIn(long store, BreakerState state) {
    var gauge =
        meters
            .get("cairn.client.breaker.state")
            .tags("store", Long.toString(store), "state", state.name().toLowerCase(Locale.ROOT))
            .gauge();
    return client.breakerStates().get(store) == state && gauge.value() == 1;
  }

  private double transitions(long store, String state) {
    return meters
        .get("cairn.client.breaker.transitions")
        .tags("store", Long.toString(store), "state", state)
        .counter()
        .count();
  }
}
