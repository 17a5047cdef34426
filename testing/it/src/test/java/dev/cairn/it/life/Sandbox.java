package dev.cairn.it.life;

import com.google.common.io.Closer;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.awaitility.core.ThrowingRunnable;

/// What the parts of one sequence share: its directory, its random choices and its journal.
final class Sandbox implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final Plan plan;
  private final Path home;
  private final SplittableRandom random;
  private final List<String> journal = new ArrayList<>();
  private final Closer closer = Closer.create();
  private String lastNote = "";
  private int names;

  Sandbox(Plan plan, Path home) {
    this.plan = plan;
    this.home = home;
    closeAtEnd(() -> SystemEnv.create().disk().deleteRecursively(home));
    this.random = new SplittableRandom(plan.seed()).split();
  }

  Plan plan() {
    return plan;
  }

  /// Uses one random number whatever the bound, so that timing cannot change later choices.
  int below(int bound) {
    return (int) (random.nextDouble() * bound);
  }

  <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  String newName(String prefix) {
    return prefix + ++names;
  }

  Path newPath(String prefix) {
    return home.resolve(newName(prefix + "-"));
  }

  Path newKeyFile() throws IOException {
    var key = new byte[32];
    random.nextBytes(key);
    return Files.writeString(newPath("key"), HexFormat.of().formatHex(key) + "\n");
  }

  /// Adds a line to the journal, unless it repeats the last one.
  void note(String line) {
    if (!line.equals(lastNote)) {
      journal.add(
          Instant.ofEpochMilli(System.currentTimeMillis())
              + " "
              + line.replace(home + "/", "").replace(Workload.PADDING, "..."));
    }
    lastNote = line;
  }

  String journal() {
    return String.join("\n", journal);
  }

  /// Runs a `cairn` command whose arguments contain no spaces.
  Command cairn(String line) {
    note("  cairn " + line);
    return Command.cairn(List.of(line.split(" ", -1)));
  }

  /// Repeats `assertion` until it holds. Exceptions of other threads may be another sequence's.
  static void await(String what, ThrowingRunnable assertion) {
    RealCluster.awaiting(what)
        .dontCatchUncaughtExceptions()
        .pollInterval(POLL_INTERVAL)
        .untilAsserted(assertion);
  }

  void closeAtEnd(Closeable resource) {
    closer.register(resource);
  }

  /// Stops what still runs, and deletes the directory.
  @Override
  public void close() throws IOException {
    closer.close();
  }
}
