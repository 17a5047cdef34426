package dev.cairn.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.it.cluster.BackgroundCommand;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A million deleted keys come back under concurrent writes, through a kill of the command, with a
/// heap that is smaller than the keys. A standby follows. `-Dit.undo.keys=N` sets another number.
@Tag("soak")
final class LargeUndoIT {
  private static final int KEYS = Integer.getInteger("it.undo.keys", 1_000_000);
  private static final Duration LONG_WAIT = Duration.ofMinutes(10);
  private static final String PREFIX = "order/";
  private static final String DELETED = "";

  /// Where the earlier state comes from.
  enum Route {
    HISTORY,
    BACKUPS,
    RAW_BACKUPS
  }

  @TempDir private Path dir;
  private final Map<Integer, String> newerWrites = new ConcurrentHashMap<>();
  private EmbeddedCluster primary;
  private CairnClient client;
  private boolean isRaw;

  @ParameterizedTest
  @EnumSource(Route.class)
  @Timeout(1800)
  void deletedKeysComeBackAndNewerWritesStay(Route route) throws IOException {
    isRaw = route == Route.RAW_BACKUPS;
    try (var source = start();
        var standby = start();
        var ofSource = connect(source);
        var ofStandby = connect(standby)) {
      primary = source;
      client = ofSource;
      load();
      long before = deleteAll(route);
      var replicate =
          List.of("replicate", "--from", primary.pdAddresses(), "--to", standby.pdAddresses());
      var replicator = BackgroundCommand.start(replicate);
      try {
        var output = undoWithKill(before);
        assertThat(output)
            .contains("Continuing", route == Route.HISTORY ? "the stores' history" : "the backups");
        assertThat(firstDifference(client)).isEmpty();
        RealCluster.awaiting("the standby is equal")
            .atMost(LONG_WAIT)
            .pollInterval(Duration.ofSeconds(2))
            .until(() -> firstDifference(ofStandby), String::isEmpty);
      } finally {
        replicator.stop();
      }
    }
  }

  private static EmbeddedCluster start() {
    return EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start();
  }

  private static CairnClient connect(EmbeddedCluster cluster) {
    return CairnClient.builder(cluster.pdAddresses()).timeout(RealCluster.DEADLINE).connect();
  }

  private static String key(int number) {
    return PREFIX + (10_000_000 + number);
  }

  private static String value(int number) {
    return (number + "-").repeat(20);
  }

  private void load() {
    for (int first = 0; first < KEYS; first += 5000) {
      var batch = new HashMap<String, String>();
      for (int i = first; i < Math.min(KEYS, first + 5000); i++) {
        batch.put(key(i), value(i));
      }
      if (isRaw) {
        client.raw().batchPut(batch);
      } else {
        client.txn().execute(txn -> batch.forEach(txn::put));
      }
    }
  }

  /// Returns the time before the deletion.
  private long deleteAll(Route route) {
    if (route != Route.HISTORY) {
      cairn("backup", "schedule", "set", "--wait", "--storage", dir.resolve("backups").toString());
    }
    long before = client.txn().timestamp();
    cairn(isRaw ? "raw" : "txn", isRaw ? "delete-range" : "delete", "--prefix", PREFIX);
    assertThat(scan(client).limit(1).toList()).isEmpty();
    if (route == Route.BACKUPS) {
      cairn("log", "flush");
      cairn("ctl", "config", "set", "gc-life-time", "10s");
      RealCluster.awaiting("GC has passed the deletion")
          .atMost(LONG_WAIT)
          .until(() -> client.txn().isBelowSafePoint(before));
    }
    return before;
  }

  private void cairn(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--timeout=60s", "--pd", primary.pdAddresses()));
    Command.cairn(line).assertSuccess();
  }

  /// Returns the output of the second run.
  private String undoWithKill(long before) throws IOException {
    var random = new Random(1);
    try (var load = new Load()) {
      load.add("writer", Duration.ofMillis(5), () -> write(random));
      try (var first = startUndo("first", before)) {
        awaitWhileAlive(first, "first", () -> output("first").contains("Started at"));
        load.start();
        var middle = Range.of(key(KEYS / 3), key(KEYS / 3 + 10));
        awaitWhileAlive(first, "first", () -> hasRestoredKey(middle));
        first.kill();
      }
      assertThat(output("first")).doesNotContain("Keys restored");
      try (var second = startUndo("second", before)) {
        RealCluster.awaiting("the undo ends").atMost(LONG_WAIT).until(() -> !second.isAlive());
        assertThat(second.awaitExitOrShowThreads()).as(output("second")).isZero();
      }
      load.stop();
      load.check();
    }
    assertThat(newerWrites).hasSizeGreaterThan(20);
    return output("second");
  }

  private void awaitWhileAlive(CairnProcess process, String name, Callable<Boolean> condition) {
    RealCluster.awaiting("the undo makes progress")
        .atMost(LONG_WAIT)
        .until(() -> {
          assertThat(process.isAlive()).as(output(name)).isTrue();
          return condition.call();
        });
  }

  private boolean hasRestoredKey(Range range) {
    var scan = isRaw ? client.raw().scan(range) : client.txn().snapshot().scan(range);
    return scan.stream().anyMatch(pair -> pair.valueString().contains("-"));
  }

  private CairnProcess startUndo(String name, long before) {
    var line = new ArrayList<>(List.of("undo", "--yes", "--prefix", PREFIX, "--at", "" + before));
    line.addAll(List.of("--timeout=60s", "--pd", primary.pdAddresses(), "--temp-dir", "" + dir));
    if (isRaw) {
      line.add("--raw");
    }
    var process = new CairnProcess(name, dir.resolve(name), List.of("-Xmx128m"), line);
    process.start();
    return process;
  }

  private String output(String name) throws IOException {
    return Files.readString(dir.resolve(name));
  }

  private void write(Random random) {
    int number = random.nextInt(KEYS);
    var value = random.nextInt(4) == 0 ? DELETED : "newer" + newerWrites.size();
    if (isRaw && value.equals(DELETED)) {
      client.raw().delete(key(number));
    } else if (isRaw) {
      client.raw().put(key(number), value);
    } else if (value.equals(DELETED)) {
      client.txn().execute(txn -> txn.delete(key(number)));
    } else {
      client.txn().execute(txn -> txn.put(key(number), value));
    }
    newerWrites.put(number, value);
  }

  private Scan scan(CairnClient of) {
    var range = Range.prefix(PREFIX);
    return isRaw ? of.raw().scan(range) : of.txn().snapshot().scan(range);
  }

  /// Empty if the cluster has exactly the expected pairs.
  private String firstDifference(CairnClient of) {
    var pairs = scan(of).iterator();
    for (int i = 0; i < KEYS; i++) {
      var expected = newerWrites.getOrDefault(i, value(i));
      if (expected.equals(DELETED)) {
        continue;
      }
      var pair = pairs.hasNext() ? pairs.next() : null;
      if (pair == null
          || !pair.keyString().equals(key(i))
          || !pair.valueString().equals(expected)) {
        return "expected %s=%s, but found %s".formatted(key(i), expected, pair);
      }
    }
    return pairs.hasNext() ? "unexpected " + pairs.next() : "";
  }
}
