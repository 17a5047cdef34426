package dev.cairn.sim.check;

import static dev.cairn.sim.check.IsolationModel.SERIALIZABLE;
import static dev.cairn.sim.check.IsolationModel.STRICT_SERIALIZABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.history.ListTransaction;
import dev.cairn.sim.history.ListTransaction.Status;
import dev.cairn.sim.history.ListTransaction.Step;
import dev.cairn.sim.history.RegisterOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Checks which isolation level forbids each named anomaly (Adya 1999, Kingsbury & Alvaro 2020).
final class CycleCheckerTest {
  private static final Set<IsolationModel> ALL = EnumSet.allOf(IsolationModel.class);

  private final List<ListTransaction> history = new ArrayList<>();

  /// Transactions added by this method all overlap in time.
  private CycleCheckerTest committed(Step... steps) {
    return add(0, 100, Status.COMMITTED, steps);
  }

  private CycleCheckerTest add(long invokedAt, long completedAt, Status status, Step... steps) {
    int number = history.size();
    history.add(
        new ListTransaction(number, number, invokedAt, completedAt, Arrays.asList(steps), status));
    return this;
  }

  private static Step append(String key, long value) {
    return new Step.Append(key, value);
  }

  private static Step read(String key, Long... values) {
    return new Step.Read(key, List.of(values));
  }

  private void isForbiddenBy(Set<IsolationModel> levels, String named) {
    for (var level : IsolationModel.values()) {
      var found = CycleChecker.findAnomaly(history, level);
      assertThat(found.isPresent()).as("%s: %s", level, found).isEqualTo(levels.contains(level));
      found.ifPresent(complaint -> assertThat(complaint.invariant()).contains(named));
    }
  }

  private void isAllowed() {
    isForbiddenBy(EnumSet.noneOf(IsolationModel.class), "");
  }

  @Test
  void serialHistory() {
    committed(append("x", 1))
        .committed(read("x", 1L), append("x", 2))
        .committed(read("x", 1L, 2L), read("y"))
        .isAllowed();
  }

  @Test
  void writeCycle() {
    committed(append("x", 1), append("y", 1))
        .committed(append("x", 2), append("y", 2))
        .committed(read("x", 1L, 2L))
        .committed(read("y", 2L, 1L))
        .isForbiddenBy(ALL, "G0");
  }

  @Test
  void abortedRead() {
    add(0, 100, Status.ABORTED, append("x", 1)).committed(read("x", 1L)).isForbiddenBy(ALL, "G1a");
  }

  @Test
  void intermediateRead() {
    committed(append("x", 1), append("x", 2)).committed(read("x", 1L)).isForbiddenBy(ALL, "G1b");
  }

  @Test
  void circularInformationFlow() {
    committed(append("x", 1), read("y", 1L))
        .committed(append("y", 1), read("x", 1L))
        .isForbiddenBy(ALL, "G1c");
  }

  @Test
  void readSkew() {
    committed(append("x", 1), append("y", 1))
        .committed(read("x"), read("y", 1L))
        .committed(read("x", 1L))
        .isForbiddenBy(ALL, "G-single");
  }

  @Test
  void lostUpdate() {
    committed(read("x"), append("x", 1))
        .committed(read("x"), append("x", 2))
        .committed(read("x", 1L, 2L))
        .isForbiddenBy(ALL, "G-single");
  }

  @Test
  void snapshotIsolationAllowsWriteSkew() {
    committed(read("x"), append("y", 1))
        .committed(read("y"), append("x", 1))
        .committed(read("x", 1L))
        .committed(read("y", 1L))
        .isForbiddenBy(EnumSet.of(SERIALIZABLE, STRICT_SERIALIZABLE), "G2");
  }

  @Test
  void onlyStrictSerializabilityForbidsStaleReads() {
    add(0, 1, Status.COMMITTED, append("x", 1))
        .add(2, 3, Status.COMMITTED, read("x"))
        .add(4, 5, Status.COMMITTED, read("x", 1L))
        .isForbiddenBy(EnumSet.of(STRICT_SERIALIZABLE), "realtime");
  }

  @Test
  void lostCommittedAppend() {
    add(0, 1, Status.COMMITTED, append("x", 1))
        .add(2, 3, Status.COMMITTED, append("x", 2))
        .add(4, 5, Status.COMMITTED, read("x", 2L))
        .isForbiddenBy(EnumSet.of(STRICT_SERIALIZABLE), "realtime");
  }

  @Test
  void readsThatDisagreeOnTheOrder() {
    committed(append("x", 1))
        .committed(append("x", 2))
        .committed(read("x", 1L, 2L))
        .committed(read("x", 2L, 1L))
        .isForbiddenBy(ALL, "order of appends");
  }

  @Test
  void anAppendThatHappenedTwice() {
    committed(append("x", 1)).committed(read("x", 1L, 1L)).isForbiddenBy(ALL, "twice");
  }

  @Test
  void garbageRead() {
    committed(read("x", 7L)).isForbiddenBy(ALL, "every value read was appended");
  }

  @Test
  void readMissesOwnAppend() {
    committed(append("x", 1), read("x")).isForbiddenBy(ALL, "internally consistent");
  }

  @Test
  void anUnrepeatableRead() {
    committed(append("x", 1))
        .committed(read("x"), read("x", 1L))
        .isForbiddenBy(ALL, "internally consistent");
  }

  @Test
  void anUnknownTransactionCountsOnceObserved() {
    add(0, RegisterOperation.NEVER, Status.UNKNOWN, append("x", 1), append("y", 1))
        .add(5, 6, Status.COMMITTED, read("x", 1L))
        .add(7, 8, Status.COMMITTED, read("y"))
        .isForbiddenBy(EnumSet.of(STRICT_SERIALIZABLE), "realtime");
  }

  @Test
  void anUnknownTransactionMayNeverCommit() {
    add(0, RegisterOperation.NEVER, Status.UNKNOWN, append("x", 1))
        .add(5, 6, Status.COMMITTED, read("x"))
        .isAllowed();
  }

  @Test
  void randomSerialHistoriesAreAllowed() {
    for (int seed = 0; seed < 300; seed++) {
      history.clear();
      serial(new SplittableRandom(seed));
      for (var level : IsolationModel.values()) {
        assertThat(CycleChecker.findAnomaly(history, level))
            .as("seed %d, %s", seed, level)
            .isEmpty();
      }
    }
  }

  @Test
  void aReadThatMissesTheNewestAppendIsDetected() {
    int noticed = 0;
    for (int seed = 0; seed < 300; seed++) {
      history.clear();
      serial(new SplittableRandom(seed));
      var reader = history.getLast();
      var missing = new ArrayList<Step>();
      boolean changed = false;
      for (var step : reader.steps()) {
        if (step instanceof Step.Read(var key, var values) && !values.isEmpty()) {
          missing.add(new Step.Read(key, values.subList(0, values.size() - 1)));
          changed = true;
        }
      }
      if (changed) {
        history.removeLast();
        history.add(
            new ListTransaction(
                reader.number(),
                reader.client(),
                reader.invokedAt(),
                reader.completedAt(),
                missing,
                Status.COMMITTED));
        assertThat(CycleChecker.findAnomaly(history, STRICT_SERIALIZABLE))
            .as("seed %d", seed)
            .isPresent();
        noticed++;
      }
    }
    assertThat(noticed).isGreaterThan(200);
  }

  /// Builds a serial history, in which each transaction takes effect between its invocation and its
  /// completion. The last one reads everything.
  private void serial(SplittableRandom random) {
    Map<String, List<Long>> lists = new TreeMap<>();
    long value = 0;
    for (int i = 0; i < 40; i++) {
      boolean aborts = random.nextInt(8) == 0;
      var steps = new ArrayList<Step>();
      Map<String, List<Long>> mine = new TreeMap<>();
      lists.forEach((key, values) -> mine.put(key, new ArrayList<>(values)));
      for (int step = 0; step <= random.nextInt(3); step++) {
        var key = "k" + random.nextInt(4);
        var list = mine.computeIfAbsent(key, _ -> new ArrayList<>());
        if (random.nextBoolean()) {
          list.add(++value);
          steps.add(new Step.Append(key, value));
        } else {
          steps.add(new Step.Read(key, list));
        }
      }
      if (!aborts) {
        lists.putAll(mine);
      }
      long happens = i * 10L;
      var status = aborts ? Status.ABORTED : Status.COMMITTED;
      add(
          happens - random.nextInt(30),
          happens + 1 + random.nextInt(30),
          status,
          steps.toArray(Step[]::new));
    }
    var all = new ArrayList<Step>();
    lists.forEach((key, values) -> all.add(new Step.Read(key, values)));
    add(1_000, 1_001, Status.COMMITTED, all.toArray(Step[]::new));
  }
}
