package dev.cairn.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs Jazzer on every target.
final class FuzzTest {
  /// A run tries so many times [FuzzTarget#baseRuns] inputs.
  private static final int LONG_FACTOR = Integer.getInteger("fuzz.factor", 30);

  @TempDir Path directory;

  @Tag("soak")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PLANTED_BUG")
  void aLongRunWithAFreshSeedFindsNothing(FuzzTarget target, TestReporter reporter)
      throws IOException, InterruptedException {
    fuzz(
        target,
        Long.getLong("cairn.seed", 1),
        Math.multiplyExact(LONG_FACTOR, target.baseRuns()),
        reporter);
  }

  @Tag("soak")
  @Test
  void aPlantedBugIsFound() throws IOException, InterruptedException {
    var run = FuzzRun.of(FuzzTarget.PLANTED_BUG, 1, FuzzTarget.PLANTED_BUG.baseRuns(), directory);
    assertThat(run.exitCode()).as(run.lastLines()).isNotZero();
    assertThat(run.findings())
        .as(run.lastLines())
        .singleElement()
        .asString()
        .startsWith("planted-bug,5eedca120badf00d");
  }

  private void fuzz(FuzzTarget target, long seed, int runs, TestReporter reporter)
      throws IOException, InterruptedException {
    for (var decoder : target.decoders()) {
      for (byte[] sample : decoder.samples()) {
        assertThat(decoder.check(sample))
            .as("the error for a sample of %s", decoder.name())
            .isNull();
      }
    }
    var run = FuzzRun.of(target, seed, runs, directory);
    assertThat(run.exitCode())
        .as(
            "seed %d; fix the decoder and add to regressions.csv: %s%n%s",
            seed, run.findings(), run.lastLines())
        .isZero();
    int before = run.coverageAt("INITED");
    int after = run.coverageAt("DONE");
    assertThat(after).as("the edges covered").isGreaterThan(before);
    reporter.publishEntry(
        "edges", "%s: %d by the samples, %d after %d runs".formatted(target, before, after, runs));
  }
}
