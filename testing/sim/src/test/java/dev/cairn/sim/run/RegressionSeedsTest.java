package dev.cairn.sim.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.workload.WorkloadKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the seeds in `regression-seeds.txt`, each of which once found a bug.
@ExtendWith(QuietLogsExtension.class)
final class RegressionSeedsTest {
  record RegressionSeed(long seed, String faults, String reason) {
    SimulationSettings settings() {
      var settings = SimulationSettings.of(seed);
      if (faults.equals("any")) {
        return settings;
      }
      return settings.with(
          Stream.of(faults.split(",", -1)).map(FaultPlan::parseKind).collect(Collectors.toSet()));
    }
  }

  static List<RegressionSeed> seeds() {
    var file =
        Objects.requireNonNull(
            RegressionSeedsTest.class.getResourceAsStream("/regression-seeds.txt"));
    try (var lines = new BufferedReader(new InputStreamReader(file, UTF_8))) {
      return lines
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.strip().split("\\s+", 3))
          .map(parts -> new RegressionSeed(Long.parseLong(parts[0]), parts[1], parts[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void regressionSeedHasNoViolation(RegressionSeed regression) {
    SimulationAssertions.assertNoViolation(Simulation.run(regression.settings(), null));
  }

  /// The disk of one of a merge target's two voters hung. The source has three, but its keys can be
  /// served only through the target.
  @Test
  void aMergingRegionNeedsTheQuorumOfItsTarget() {
    var settings =
        SimulationSettings.of(17_983_191_934_085L)
            .withLength(Duration.ofSeconds(30))
            .with(WorkloadKind.BACKUP);
    SimulationAssertions.assertNoViolation(Simulation.run(settings, null));
  }

  /// A restarted store was applying its log when its first transactional request arrived. The
  /// simulator attached the key indexes only then, so a follower read missed the newest version.
  @Test
  void keyIndexesIncludeWritesAppliedDuringStartUp() {
    var settings =
        SimulationSettings.of(42_000_700).withLength(Duration.ofSeconds(30)).with(WorkloadKind.TXN);
    SimulationAssertions.assertNoViolation(Simulation.run(settings, null));
  }
}
