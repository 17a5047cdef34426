package dev.cairn.it.combined;

import static dev.cairn.it.cluster.RealCluster.DEADLINE;
import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.it.cluster.BackgroundCommand;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Planned cut-overs between two sites with TLS and roles, under a [MovingLoad] whose history is
/// checked after each test. Every cut-over reverses the direction.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
final class CutOverIT {
  private static final int STEPS = 7;
  private static final Pattern STEP = Pattern.compile("step (\\d+)/" + STEPS + ":");

  private Path home;
  private Site primary;
  private Site standby;
  private BackgroundCommand replicator;
  private MovingLoad load;

  /// Ends a command without any clean-up.
  private static final class Kill extends Error {
    private static final long serialVersionUID = 1;
  }

  @BeforeAll
  void start(@TempDir Path directory, TestReporter reporter) {
    home = directory;
    primary = new Site("east");
    standby = new Site("west");
    primary.createKeyspace();
    // Fencing tokens would fall if a cut-over left the standby's timestamps behind.
    primary.advanceTimestamps(Duration.ofHours(1));
    primary.split();
    follow();
    long seed = Long.getLong("test.seed", new SplittableRandom().nextLong());
    reporter.publishEntry("test.seed", Long.toString(seed));
    load = new MovingLoad(primary, standby, new SplittableRandom(seed));
    load.awaitProgressOn(primary);
    load.awaitLockedIncrement();
  }

  @AfterEach
  void checkTheHistory(TestReporter reporter) {
    load.awaitLockedIncrement();
    load.assertNoAnomaly();
    reporter.publishEntry("load", load.toString());
  }

  @AfterAll
  void stop() {
    try (var _ = primary;
        var _ = standby;
        var _ = load) {
      if (replicator != null) {
        replicator.stop();
      }
    }
  }

  private List<String> replicate(String... flags) {
    var line = new ArrayList<>(List.of("replicate"));
    line.addAll(primary.flags("--from", "--"));
    line.addAll(standby.flags("--to", "--to-"));
    line.addAll(List.of(flags));
    return line;
  }

  private List<String> cutOver() {
    return replicate("--cut-over", "--reverse");
  }

  private void follow() {
    replicator = BackgroundCommand.start(replicate());
    awaiting(standby + " follows " + primary)
        .failFast(() -> assertThat(replicator.result()).isEmpty())
        .until(() -> Command.cairn(replicate("--status")).code() == 0);
    assertThat(standby.takesAnyWrite()).as("the standby takes writes").isFalse();
  }

  /// Runs the command to its end, and replicates in the other direction.
  private void finishCutOver() {
    Command.cairn(cutOver()).assertSuccess();
    assertThat(standby.takesAllWrites()).as("the new primary takes writes").isTrue();
    assertThat(primary.takesAnyWrite()).as("the old primary takes writes").isFalse();
    awaiting("the replicator exits")
        .until(replicator::result, Optional::isPresent)
        .orElseThrow()
        .assertSuccess();
    var old = primary;
    primary = standby;
    standby = old;
    follow();
    load.awaitProgressOn(primary);
  }

  private void assertAtMostOneIsWritable(int step) {
    assertThat(standby.takesAnyWrite() && primary.takesAnyWrite())
        .as("both sites take writes after a kill at step %d", step)
        .isFalse();
  }

  @Test
  void noWriteIsLostAndNoFencingTokenFallsThereAndBack() {
    finishCutOver();
    load.awaitLockedIncrement();
    finishCutOver();
  }

  @Test
  void aRevocationReachesTheStandbysServers() {
    var key = "ab".repeat(32);
    cert(primary, "revoke", key).assertSuccess();
    awaiting("the standby lists the key")
        .until(() -> cert(standby, "revoked").output().contains(key));
  }

  private static Command cert(Site site, String... arguments) {
    var line = new ArrayList<>(List.of("cert"));
    line.addAll(List.of(arguments));
    line.addAll(site.flags("--pd", "--"));
    return Command.cairn(line);
  }

  @Test
  void aCommandThatEndsAfterEachStepInTurnNeverLeavesTwoWritableSites() {
    for (int step = 1; step <= STEPS; step++) {
      runUntilStep(step);
      assertAtMostOneIsWritable(step);
    }
    finishCutOver();
  }

  @Tag("soak")
  @Test
  void aCommandThatEndsAfterAnyOneStepCanBeRunAgain() {
    for (int step = 1; step <= STEPS; step++) {
      runUntilStep(step);
      assertAtMostOneIsWritable(step);
      finishCutOver();
    }
  }

  private void runUntilStep(int step) {
    var output = new StringWriter();
    var writer =
        new PrintWriter(output) {
          @Override
          public void flush() {
            if (lastStep(output.toString()) >= step) {
              throw new Kill();
            }
          }
        };
    assertThatExceptionOfType(Kill.class)
        .as(output::toString)
        .isThrownBy(() -> Main.run(new Console(writer, writer), cutOver().toArray(String[]::new)));
  }

  /// The kill comes a moment after a step's line, and so in the middle of a later step.
  @Tag("soak")
  @Test
  void aProcessThatIsKilledAgainAndAgainNeverLeavesTwoWritableSites() {
    int reached = 0;
    while (reached < STEPS) {
      int step = reached + 1;
      try (var process = new CairnProcess("cut-over", home.resolve(step + ".log"), cutOver())) {
        process.start();
        awaiting("step " + step)
            .pollInterval(Duration.ofMillis(1))
            .until(() -> process.hasExited() || lastStep(process.output()) >= step);
        process.kill();
        boolean hasFinished = process.awaitExit(DEADLINE) == 0;
        reached = hasFinished ? STEPS : lastStep(process.output());
        assertThat(reached).as(process.output()).isGreaterThanOrEqualTo(step);
      }
      assertAtMostOneIsWritable(reached);
    }
    finishCutOver();
  }

  private static int lastStep(String output) {
    return STEP.matcher(output)
        .results()
        .mapToInt(step -> Integer.parseInt(step.group(1)))
        .max()
        .orElse(0);
  }
}
