package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.FalsifiedHistories;
import dev.cairn.it.load.RecordedLoad;
import dev.cairn.sim.check.LinearizabilityChecker;
import dev.cairn.sim.check.LinearizabilityVerdict;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills, pauses and partitions real processes under a register workload, and checks the history
/// with the simulator's linearizability checker. The full tier has each fault once, on the leader.
@Tag("seeded")
final class LinearizabilityIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .behindProxies()
              .inProcess(cluster -> TestSize.IS_SOAK ? List.of() : cluster.pds()));

  private static final int THREADS = 8;

  /// Enough for the counts of each outcome that the test requires.
  private static final int CALLS_MIN = TestSize.of(1_500, 9_000);

  private enum Fault {
    KILL,
    PAUSE,
    CUT,
    STALL
  }

  private enum Victim {
    LEADER,
    ANY_STORE,
    PD
  }

  private record FaultCase(Fault fault, Victim victim) {}

  @Test
  void theClientHistoryIsLinearizable(TestReporter reporter) {
    long seed = Long.getLong("it.seed", System.nanoTime());
    reporter.publishEntry("seed", "-Dit.seed=" + seed);
    var random = new Random(seed);
    var cluster = CLUSTER.cluster();
    List<RegisterOperation> history;
    try (var client = OfficialClient.connectAtomicWithShortTimeout(cluster.pd().address());
        var load = new RecordedLoad(client.raw(), seed, THREADS)) {
      load.start();
      awaitMoreCalls(load, TestSize.of(100, 500));
      for (var faultCase : shuffledFaultCases(random)) {
        runFault(cluster, load, faultCase, random);
      }
      awaitMoreCalls(
          load,
          Math.max(TestSize.of(100, 500), CALLS_MIN - load.progress().of(RecordedLoad.CALLS)));
      load.stop();
      history = load.history();
      reporter.publishEntry("history", load.toString());
    }

    assertThat(LinearizabilityChecker.findAnomaly(history)).as("-Dit.seed=%d", seed).isEmpty();
    assertThat(count(history, RegisterOutcome.Read.class)).isGreaterThan(TestSize.of(50, 1_000));
    assertThat(count(history, RegisterOutcome.Swapped.class)).isGreaterThan(TestSize.of(50, 1_000));
    assertThat(count(history, RegisterOutcome.Done.class)).isGreaterThan(TestSize.of(5, 100));
    assertThat(count(history, RegisterOutcome.Unknown.class)).isPositive();
    assertThat(LinearizabilityChecker.check(FalsifiedHistories.withStaleRead(history)))
        .isInstanceOf(LinearizabilityVerdict.Violated.class);
  }

  /// Every fault on every kind of victim, except network faults on PD, which has no proxy.
  private static List<FaultCase> shuffledFaultCases(Random random) {
    var faultCases = new ArrayList<FaultCase>();
    for (var fault : Fault.values()) {
      for (var victim : Victim.values()) {
        boolean needsProxy = fault == Fault.CUT || fault == Fault.STALL;
        if (TestSize.IS_SOAK ? !needsProxy || victim != Victim.PD : victim == Victim.LEADER) {
          faultCases.add(new FaultCase(fault, victim));
        }
      }
    }
    Collections.shuffle(faultCases, random);

    return faultCases;
  }

  /// Injects one fault, waits until clients make progress despite it, then heals it.
  private static void runFault(
      RealCluster cluster, RecordedLoad load, FaultCase faultCase, Random random) {
    var victim =
        switch (faultCase.victim()) {
          case LEADER -> cluster.awaitLeader(ByteString.EMPTY);
          case ANY_STORE -> cluster.stores().get(random.nextInt(cluster.stores().size()));
          case PD -> cluster.pd();
        };
    LoadThrottle.atFullSpeed(() -> {
      awaitMoreCalls(load, 50);
      inject(cluster, faultCase.fault(), victim);
    });
    awaitMoreCalls(load, 100 + random.nextInt(TestSize.of(200, 3_000)));
    heal(cluster, faultCase.fault(), victim);
    cluster.awaitReplicated();
  }

  private static void inject(RealCluster cluster, Fault fault, Member victim) {
    switch (fault) {
      case KILL -> victim.process().kill();
      case PAUSE -> victim.process().pause();
      case CUT -> cluster.proxy(victim).cut();
      case STALL -> cluster.proxy(victim).block(_ -> true);
    }
  }

  private static void heal(RealCluster cluster, Fault fault, Member victim) {
    switch (fault) {
      case KILL -> victim.process().start();
      case PAUSE -> victim.process().resume();
      case CUT, STALL -> cluster.proxy(victim).unblock();
    }
  }

  private static void awaitMoreCalls(RecordedLoad load, long more) {
    LoadThrottle.atFullSpeed(() -> load.awaitMore(RecordedLoad.CALLS, more));
  }

  private static long count(
      List<RegisterOperation> history, Class<? extends RegisterOutcome> kind) {
    return history.stream().filter(one -> kind.isInstance(one.outcome())).count();
  }
}
