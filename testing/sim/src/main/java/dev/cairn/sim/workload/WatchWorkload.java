package dev.cairn.sim.workload;

import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.sim.check.CommitHistory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Replays a watch into a map. It often stops reading, or resumes from its checkpoint with a new
/// watch. Each old value must be the replayed one, and the map must equal a scan at the checkpoint.
final class WatchWorkload {
  private static final String INVARIANT = "replaying a feed equals the history";

  private final Workload.Client client;
  private final Transactions transactions;
  private final String low;
  private final String high;
  private final Map<String, String> state = new TreeMap<>();
  private final CommitHistory received = new CommitHistory();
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
      try {
        watchForAWhile(end);
        if (checkpoint != 0) {
          compareWithScan();
        }
        if (checkpoint >= end.getAsLong()) {
          return;
        }
      } catch (UnavailableException e) {
        obstacle = String.valueOf(e.getMessage());
      } catch (RejectedException e) {
        if (!String.valueOf(e.getMessage()).contains("larger buffer")) {
          throw e;
        }
        bufferBytes *= 2;
      }
    }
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
      while (checkpoint < end.getAsLong()
          && (checkpoint == 0 || world.now() < until || client.control().isStopped())) {
        watch.poll(Duration.ofMillis(500)).ifPresent(this::apply);
        checkpoint = watch.checkpoint().orElse(0);
        obstacle = watch.obstacle().orElse("");
        if (!client.control().isStopped() && random.nextBoolean(0.003)) {
          world.fiber().sleep(random.logUniform(100_000_000L, 35_000_000_000L));
        }
      }
    }
  }

  private void apply(ChangeSet set) {
    check(set.timestamp() > checkpoint, () -> set + " is repeated");
    snapshotTs = set.isSnapshot() ? set.timestamp() : snapshotTs;
    var writes = new TreeMap<String, Optional<String>>();
    for (var change : set.changes()) {
      var key = change.keyString();
      check(
          change.oldValueString().orElse("").equals(state.getOrDefault(key, "")),
          () ->
              "the old value of "
                  + change
                  + " is "
                  + change.oldValueString()
                  + ", not "
                  + state.get(key));
      change.valueString().ifPresentOrElse(value -> state.put(key, value), () -> state.remove(key));
      writes.put(key, change.valueString());
    }
    received.addCommitted(set.timestamp(), writes);
  }

  private void compareWithScan() {
    var scanned = new TreeMap<String, String>();
    transactions
        .snapshotAt(checkpoint)
        .scan(Range.of(low, high))
        .forEach(pair -> scanned.put(pair.keyString(), pair.valueString()));
    check(scanned.equals(state), () -> "a scan has " + scanned + ", but the replay " + state);
  }

  /// Every acknowledged write was received at its commit ts, and nothing else but undetermined
  /// ones.
  void compareWith(CommitHistory written) {
    for (var key : written.keys().subSet(low, high)) {
      var versions = received.versions(key);
      written
          .versions(key)
          .tailMap(snapshotTs, false)
          .forEach((ts, value) ->
              check(
                  value.equals(versions.get(ts)),
                  () -> "the write of " + key + " at " + ts + " is missing"));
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
