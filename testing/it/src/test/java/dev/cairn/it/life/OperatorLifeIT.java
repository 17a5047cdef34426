package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import dev.cairn.client.ApiVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs sequences of operations, several at once because they mostly wait for timers.
@SuppressWarnings("SystemOut") // A long run shows its progress.
final class OperatorLifeIT {
  /// Among their steps are, in this order: a new keyspace after a recovery of PD, a return to a
  /// copy, a full backup with a paused log, a cut-over with archived keyspaces, and a range
  /// destroyed on three stores. A change of [Plan] or of a weight needs new seeds with the same
  /// cases.
  private static final List<Long> FIXED_SEEDS = List.of(12940L, 7742L, 22455L, 2590L, 90L);

  @TempDir Path home;

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger exactPoints = new AtomicInteger();

  @Test
  void fixedSequencesRestoreWhatTheModelHolds() {
    var plans = FIXED_SEEDS.stream().map(Plan::of).toList();
    assertThat(plans).flatExtracting(Plan::steps).contains(Step.values());
    assertThat(plans).extracting(Plan::apiVersion).contains(ApiVersion.V1, ApiVersion.V2);

    runAll(plans);
  }

  @Test
  @Tag("soak")
  void freshSequencesRestoreWhatTheModelHolds() {
    long first = Long.getLong("it.life.first", System.currentTimeMillis());
    int count = Integer.getInteger("it.life.count", 50);
    var given = System.getProperty("it.life.seeds");
    var seeds =
        given == null
            ? LongStream.range(first, first + count)
            : Stream.of(given.split(",", -1)).mapToLong(Long::parseLong);

    runAll(seeds.mapToObj(Plan::of).toList());
  }

  private void runAll(List<Plan> plans) {
    assertThat(plans).isNotEmpty();
    try (var threads = Executors.newFixedThreadPool(Integer.getInteger("it.life.jobs", 10))) {
      var runs = plans.stream().map(plan -> threads.submit(() -> run(plan))).toList();
      runs.forEach(Futures::getUnchecked);
    }
    System.out.printf(
        "%d sequences, %d failed, %d exact restores of a given time%n",
        plans.size(), failures.size(), exactPoints.get());
    assertThat(failures).withFailMessage(() -> String.join("\n\n", failures)).isEmpty();
    assertThat(exactPoints)
        .as("restores of a given time without --allow-incomplete")
        .hasValueGreaterThanOrEqualTo(plans.size() / 2);
  }

  private void run(Plan plan) {
    var directory = home.resolve(Long.toString(plan.seed()));
    var sandbox = new Sandbox(plan, directory);
    try (sandbox) {
      Files.createDirectory(directory);
      exactPoints.addAndGet(new Life(sandbox).run());
      System.out.println("passed: " + plan);
    } catch (IOException | RuntimeException | AssertionError e) {
      var repeat =
          "repeat: ./cairn test -Dtest='OperatorLifeIT#fresh*' -Dit.life.seeds=" + plan.seed();
      var report =
          String.join(
              "\n",
              "failed: " + plan,
              sandbox.journal(),
              Throwables.getStackTraceAsString(e),
              repeat);
      System.out.println(report);
      failures.add(report);
    }
  }
}
