package dev.cairn.sim.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.fault.Nemesis;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.workload.WorkloadKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the seeds in `regression-seeds.txt`, each of which once found a bug.
@ExtendWith(QuietLogsExtension.class)
final class RegressionSeedsTest {
  record RegressionSeed(long seed, String faults, String reason, String directTest) {
    SimulationSettings settings() {
      var settings = SimulationSettings.of(seed);
      if (faults.equals("any")) {
        return settings;
      }
      return settings.with(
          Stream.of(faults.split(",", -1))
              .map(label -> FaultKind.valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_')))
              .collect(Collectors.toSet()));
    }
  }

  static List<RegressionSeed> seeds() {
    var file =
        Objects.requireNonNull(
            RegressionSeedsTest.class.getResourceAsStream("/regression-seeds.txt"));
    try (var lines = new BufferedReader(new InputStreamReader(file, UTF_8))) {
      var seeds = new ArrayList<RegressionSeed>();
      var directTest = "";
      for (var line : lines.lines().toList()) {
        if (line.isBlank()) {
          directTest = "";
        } else if (line.startsWith("[")) {
          directTest = line.substring(1, line.indexOf(']'));
        } else if (!line.startsWith("#")) {
          var parts = line.strip().split("\\s+", 3);
          seeds.add(new RegressionSeed(Long.parseLong(parts[0]), parts[1], parts[2], directTest));
        }
      }
      return seeds;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The direct tests are in the default tier.
  @Tag("soak")
  @ParameterizedTest
  @MethodSource("seeds")
  void regressionSeedHasNoViolation(RegressionSeed regression) {
    SimulationAssertions.assertNoViolation(Simulation.run(regression.settings(), null));
  }

  @Test
  void everySeedNamesADirectTestThatExists() throws IOException {
    var sources = new ArrayList<Path>();
    for (var module :
        List.of(
            "core/raft",
            "core/multiraft",
            "core/engine",
            "servers/store",
            "servers/mvcc",
            "servers/pd",
            "testing/testkit",
            "apps/sim")) {
      try (var files = Files.walk(Path.of("../..", module, "src/test/java"))) {
        files.forEach(sources::add);
      }
    }
    for (var seed : seeds()) {
      var name = seed.directTest().split("#", -1);
      assertThat(name).as("the [Class#method] line of %s", seed).hasSize(2);
      assertThat(sources)
          .as("the direct test of %s", seed)
          .filteredOn(file -> file.endsWith(name[0] + ".java"))
          .anySatisfy(file -> assertThat(file).content().contains("void " + name[1] + "("));
    }
  }

  @ParameterizedTest
  @CsvSource({"3, false", "4, true"})
  void onlyASpareStoreIsTakenOffline(int stores, boolean expected) {
    var world = new World();
    var trace = new Trace(world::now, null);
    var cluster =
        new SimulatedCluster(
            world,
            trace,
            new SeededRandom(1),
            ClusterTopology.withDefaults(stores, 1),
            Mutant.NONE,
            1);
    long end = Duration.ofMinutes(1).toNanos();
    var plan = new FaultPlan(Map.of(FaultKind.OFFLINE, Duration.ofSeconds(1).toNanos()));
    try {
      cluster.start();
      new Nemesis(cluster, new SeededRandom(1), plan, end).start();
      world.runUntil(end);
      assertThat(
              trace.majorEvents().stream()
                  .anyMatch(event -> event.text().startsWith(FaultKind.OFFLINE.label())))
          .isEqualTo(expected);
    } finally {
      cluster.killAll();
    }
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
