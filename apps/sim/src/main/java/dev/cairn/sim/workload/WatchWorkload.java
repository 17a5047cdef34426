package dev.cairn.sim.workload;

import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.sim.check.CommitHistory;
import dev.cairn.sim.node.SimBreaks;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Replays a watch into a map. It often stops reading, or resumes from its checkpoint with a new
/// watch. Each old value must be the replayed one, and the map must equal a scan at the checkpoint.
/// After it has failed at a break in history, it starts again with a snapshot.
final class WatchWorkload {
  private static final String INVARIANT = "replaying a feed equals the history";
  private static final long STOP_MAX_NANOS = 8_000_000_000L;

  private final Workload.Client client;
  private final Transactions transactions;
  private final String low;
  private final String high;
  private final Map<String, String> state = new TreeMap<>();
  private final CommitHistory received = new CommitHistory();
  private final SimBreaks breaks;
  private final WatchBreakChecker breakChecker;

  /// The last checkpoint that followed each snapshot, by the snapshot's timestamp.
  private final Map<Long, Long> covered = new TreeMap<>();

  private long snapshotTs;
  private long checkpoint;
  private long bufferBytes;
  private int watches;
  private String obstacle = "";

  WatchWorkload(Workload.Client client, String low, String high) {
    this.client = client;
    this.transactions = SimTxnClient.publicApi(client, Duration.ofSeconds(1));
    this.low = low;
    this.high = high;
    this.bufferBytes = client.random().logUniform(16 << 10, 1 << 20);
    this.breaks = client.cluster().breaks();
    this.breakChecker = new WatchBreakChecker(client, SimBreaks.storedRange(low, high));
  }

  /// 0 until the snapshot is read.
  long checkpoint() {
    return checkpoint;
  }

  String describe() {
    return "checkpoint " + checkpoint + ": " + obstacle;
  }

  /// Runs until it has compared a scan after `end`.
  void run(LongSupplier end) {
    while (client.cluster().violation() == null) {
      long resumedFrom = checkpoint;
      try {
        watchForAWhile(end);
        if (checkpoint != 0) {
          compareWithScan();
        }
        if (hasFinished(end)) {
          covered.put(snapshotTs, Long.MAX_VALUE);
          return;
        }
        if (!client.control().isStopped() && client.random().nextBoolean(0.4)) {
          client.cluster().world().fiber().sleep(client.random().between(1, STOP_MAX_NANOS));
        }
      } catch (UnavailableException e) {
        obstacle = String.valueOf(e.getMessage());
      } catch (RejectedException e) {
        // The buffer was too small, and the temporary files have failed.
        if (e.getCause() instanceof IOException) {
          bufferBytes *= 2;
        } else {
          breakChecker.onFailure(
              String.valueOf(e.getMessage()), checkpoint, checkpoint == resumedFrom);
          covered.put(snapshotTs, checkpoint);
          checkpoint = 0;
          state.clear();
        }
      }
    }
  }

  private boolean hasFinished(LongSupplier end) {
    return checkpoint >= end.getAsLong() && !breakChecker.expectsFailure();
  }

  private void watchForAWhile(LongSupplier end) {
    var world = client.cluster().world();
    var random = client.random();
    var options =
        checkpoint == 0 ? WatchOptions.fromNow().withSnapshot() : WatchOptions.from(checkpoint);
    long until = world.now() + random.logUniform(1_000_000_000L, 40_000_000_000L);
    try (var watch =
        new Watch(
            transactions,
            new SimFeedTransport(client),
            // Every third watch soon finds its disk full.
            new SimTempFiles(++watches % 3 == 0 ? bufferBytes : Long.MAX_VALUE),
            Range.of(low, high),
            options.withBufferBytes(bufferBytes))) {
      while (!hasFinished(end)
          && (checkpoint == 0 || world.now() < until || client.control().isStopped())) {
        watch.poll(Duration.ofMillis(500)).ifPresent(this::apply);
        checkpoint = watch.checkpoint().orElse(0);
        obstacle = watch.obstacle().orElse("");
        breakChecker.check(checkpoint);
        if (!client.control().isStopped() && random.nextBoolean(0.003)) {
          world.fiber().sleep(random.logUniform(100_000_000L, 35_000_000_000L));
        }
      }
    }
  }

  private void apply(ChangeSet set) {
    check(set.timestamp() > checkpoint, () -> set + " is repeated");
    if (set.isSnapshot()) {
      snapshotTs = set.timestamp();
      breakChecker.onSnapshot(snapshotTs);
    }
    var writes = new TreeMap<String, Optional<String>>();
    for (var change : set.changes()) {
      var key = change.keyString();
      check(
          change.oldValueString().equals(Optional.ofNullable(state.get(key))),
          () ->
              "the old value of "
                  + change
                  + " is "
                  + change.oldValueString()
                  + ", not "
                  + state.get(key));
      change.valueString().ifPresentOrElse(value -> state.put(key, value), () -> state.remove(key));
      writes.put(key, change.valueString());
      if (!set.isSnapshot() && key.startsWith(breaks.prefix()) && !isDestroyable(key)) {
        var text = "a watch receives the import of " + key;
        client.cluster().trace().event(client.machine().name(), Kind.ORDER, 0, 0, text);
      }
    }
    received.addCommitted(set.timestamp(), writes);
  }

  private void compareWithScan() {
    var scanned = new TreeMap<String, String>();
    transactions
        .snapshotAt(checkpoint)
        .scan(Range.of(low, high))
        .forEach(pair -> scanned.put(pair.keyString(), pair.valueString()));
    var keys = new TreeSet<>(scanned.keySet());
    keys.addAll(state.keySet());
    keys.removeIf(key -> Objects.equals(scanned.get(key), state.get(key)));
    for (var key : keys) {
      var problem =
          "%s, which is %s in a scan, but %s in the replay"
              .formatted(key, scanned.get(key), state.get(key));
      check(key.startsWith(breaks.prefix()), () -> "it is wrong about " + problem);
      if (!isDestroyable(key)) {
        breakChecker.onDifference(problem);
      }
    }
  }

  /// Such a key comes back when a replica is read that has missed its destruction.
  private boolean isDestroyable(String key) {
    return key.startsWith(breaks.destroyablePrefix());
  }

  /// Every acknowledged write that no snapshot has replaced was received at its commit ts, and
  /// nothing else but undetermined ones.
  void compareWith(CommitHistory written) {
    for (var key : written.keys().subSet(low, high)) {
      var versions = received.versions(key);
      covered.forEach((from, to) ->
          written
              .versions(key)
              .subMap(from, false, to, true)
              .forEach((ts, value) ->
                  check(
                      value.equals(versions.get(ts)),
                      () -> "the write of " + key + " at " + ts + " is missing")));
      versions.forEach((ts, value) ->
          check(
              written.valuesAt(key, ts).contains(value),
              () -> "nobody wrote " + key + " at " + ts));
    }
  }

  private void check(boolean holds, Supplier<String> problem) {
    if (!holds) {
      client
          .cluster()
          .reportViolation(INVARIANT, "at checkpoint " + checkpoint + ", " + problem.get());
    }
  }
}
