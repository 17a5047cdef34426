package dev.cairn.sim.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Applies a raw watch of all keys to a copy, and sometimes stops reading. No key may go back, none
/// may be a transaction's, and a checkpoint must follow every write that was acknowledged before
/// it.
final class RawWatchWorkload {
  private static final String INVARIANT = "a raw watch returns the writes in order and in time";

  private final Workload.Client client;
  private final Transactions transactions;
  private final RawWriteLog log;
  private final Map<String, String> copy = new HashMap<>();

  /// For each key, the lowest number of a state in the log that the copy can have.
  private final Map<String, Integer> reached = new HashMap<>();

  private long checkpoint;
  private String obstacle = "";

  RawWatchWorkload(Workload.Client client, RawWriteLog log) {
    this.client = client;
    this.transactions = SimTxnClient.publicApi(client, Duration.ofSeconds(1));
    this.log = log;
  }

  String describe() {
    return "raw checkpoint " + checkpoint + ": " + obstacle;
  }

  /// Runs until its checkpoint has reached `end`.
  void run(LongSupplier end) {
    var options = RawWatchOptions.fromNow().withSnapshot();
    while (checkpoint < end.getAsLong() && client.cluster().violation() == null) {
      try (var watch =
          new RawWatch(
              transactions, KeyCodec.RAW, new SimFeedTransport(client), Range.all(), options)) {
        follow(watch, end);
      } catch (UnavailableException e) {
        obstacle = String.valueOf(e.getMessage());
      }
    }
  }

  private void follow(RawWatch watch, LongSupplier end) {
    var random = client.random();
    while (checkpoint < end.getAsLong() && client.cluster().violation() == null) {
      watch
          .poll(Duration.ofMillis(500))
          .ifPresent(set -> {
            set.changes().forEach(this::apply);
            set.checkpoint().ifPresent(this::onCheckpoint);
          });
      obstacle = watch.obstacle().orElse("");
      if (!client.control().isStopped() && random.nextBoolean(0.003)) {
        client.cluster().world().fiber().sleep(random.logUniform(100_000_000L, 35_000_000_000L));
      }
    }
  }

  private void apply(RawChange change) {
    switch (change) {
      case RawChange.Put put -> set(text(put.key()), Optional.of(text(put.value())));
      case RawChange.Delete delete -> set(text(delete.key()), Optional.empty());
      case RawChange.DeleteRange deletion -> replace(deletion.range(), Map.of());
      case RawChange.Image image -> {
        var pairs = new HashMap<String, String>();
        image.pairs().forEach(pair -> pairs.put(text(pair.key()), text(pair.value())));
        replace(image.range(), pairs);
      }
    }
  }

  private void replace(Range range, Map<String, String> pairs) {
    var keys = new KeyRange(Key.of(range.start()), range.end().map(Key::of).orElse(Key.EMPTY));
    for (var key : log.keys()) {
      if (keys.contains(Key.of(key)) && !pairs.containsKey(key)) {
        set(key, Optional.empty());
      }
    }
    pairs.forEach((key, value) -> set(key, Optional.of(value)));
  }

  private void set(String key, Optional<String> value) {
    value.ifPresentOrElse(text -> copy.put(key, text), () -> copy.remove(key));
    advance(key, 0, "has a value that is old, or that nobody wrote");
  }

  private void onCheckpoint(long timestamp) {
    checkpoint = timestamp;
    for (var key : log.keys()) {
      advance(key, log.acknowledgedBefore(key, timestamp), "lacks an acknowledged write");
    }
  }

  private void advance(String key, int least, String problem) {
    int from = Math.max(least, reached.getOrDefault(key, 0));
    int state = log.find(key, Optional.ofNullable(copy.get(key)), from);
    if (state < 0) {
      var name = Printable.of(key.getBytes(UTF_8));
      client
          .cluster()
          .reportViolation(INVARIANT, "at checkpoint " + checkpoint + ", " + name + " " + problem);
    }
    reached.put(key, Math.max(from, state));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
