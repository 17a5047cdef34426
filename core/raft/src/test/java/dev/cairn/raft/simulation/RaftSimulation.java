package dev.cairn.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs small clusters under all faults for a million steps, checking safety after each.
///
/// Replay one run with `-Draft.seed=N`; set the step count with `-Draft.steps=N`.
@Tag("full")
class RaftSimulation {
  private static final int STEPS_OF_A_WORLD = 5_000;
  private static final int WORLDS_TO_SEE_A_MISTAKE = 500;

  private static void run(long seed, Map<String, Long> counts) {
    new SimulatedGroup(seed, RaftMutant.NONE, counts).run(STEPS_OF_A_WORLD);
  }

  @Test
  @Tag("seeded")
  void safetyHoldsForAMillionSteps() {
    Map<String, Long> counts = new TreeMap<>();
    String replay = System.getProperty("raft.seed");
    if (replay != null) {
      run(Long.parseLong(replay), counts);
      return;
    }
    long first = Long.getLong("cairn.seed", System.nanoTime());
    SplittableRandom seeds = new SplittableRandom(first);
    long steps = Long.getLong("raft.steps", 1_200_000);
    for (long done = 0; done < steps; done += STEPS_OF_A_WORLD) {
      run(seeds.nextLong(), counts);
    }
    report("first seed " + first + ": " + counts);
    assertThat(counts)
        .as("the rare paths were reached")
        .containsKeys("LEADER", "PRE_CANDIDATE", "snapshots", "changes", "reads", "leases");
  }

  /// Tests the checker: each mutant must be caught within a fixed set of seeds.
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void mutantsAreDetected(RaftMutant mutation) {
    SplittableRandom seeds = new SplittableRandom(2026);
    int worlds = 0;
    AssertionError seen = null;
    while (seen == null && worlds < WORLDS_TO_SEE_A_MISTAKE) {
      worlds++;
      try {
        new SimulatedGroup(seeds.nextLong(), mutation, new TreeMap<>()).run(STEPS_OF_A_WORLD);
      } catch (AssertionError broken) {
        seen = broken;
      }
    }
    assertThat(seen).as("what was seen of %s in %d worlds", mutation, worlds).isNotNull();
    report(mutation + " seen in world " + worlds);
  }

  @SuppressWarnings("SystemOut")
  private static void report(String line) {
    System.out.println(line);
  }

  /// Seeds that once found a bug.
  @ParameterizedTest
  @ValueSource(longs = {1, -7858840971702528909L})
  void regressionSeedsPass(long seed) {
    run(seed, new TreeMap<>());
  }
}
