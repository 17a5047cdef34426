package dev.cairn.tools.replicate;

import com.google.common.collect.Iterators;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.error.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;

/// Compares the raw keys of one keyspace while they change. Single use.
///
/// Raw keys have no snapshots, so a scan only finds suspects. A suspect differs if it is still
/// unequal after the standby has caught up, and a watch shows that nobody has written it meanwhile.
final class RawComparison {
  private static final int SUSPECTS_MAX = 16_384;
  private static final int SUSPECT_BYTES_MAX = 4 << 20;
  private static final int ROUNDS = 3;
  private static final int PARALLEL_READS = 16;
  private static final Duration POLL = Duration.ofMillis(50);

  /// A pair that expires this soon counts as absent, since each cluster has its own time.
  private static final long EXPIRY_MARGIN_SECONDS = 2;

  private final Replication replication;
  private final String keyspace;
  private final RawKeys originals;
  private final RawKeys copies;
  private final NavigableSet<Key> suspects = new TreeSet<>();
  private long suspectBytes;
  private long equalKeys;
  private long changingKeys;

  RawComparison(Replication replication, String keyspace) {
    this.replication = replication;
    this.keyspace = keyspace;
    this.originals = new RawKeys(replication.primary(), replication.source(keyspace), 0);
    this.copies = new RawKeys(replication.standby(), keyspace, 0);
  }

  long equalKeys() {
    return equalKeys;
  }

  /// The keys that were written during every attempt to compare them.
  long changingKeys() {
    return changingKeys;
  }

  /// Describes the first difference. Throws [RejectedException] if the standby does not catch up.
  Optional<String> run() {
    var left = Iterators.peekingIterator(originals.scan(Range.all()));
    var right = Iterators.peekingIterator(copies.scan(Range.all()));
    while (left.hasNext() || right.hasNext()) {
      int order =
          left.hasNext() && right.hasNext()
              ? left.peek().getKey().compareTo(right.peek().getKey())
              : Boolean.compare(right.hasNext(), left.hasNext());
      var pair = order <= 0 ? left.next() : right.next();
      if (order == 0 && pair.equals(right.next())) {
        equalKeys++;
      } else {
        suspects.add(pair.getKey());
        suspectBytes += pair.getKey().length();
      }
      boolean isFull = suspects.size() >= SUSPECTS_MAX || suspectBytes >= SUSPECT_BYTES_MAX;
      var found = isFull ? checkSuspects() : Optional.<String>empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return checkSuspects();
  }

  private Optional<String> checkSuspects() {
    for (int round = 0; round < ROUNDS && !suspects.isEmpty(); round++) {
      var found = checkUnchanged();
      if (found.isPresent()) {
        return found;
      }
    }
    changingKeys += suspects.size();
    suspects.clear();
    suspectBytes = 0;
    return Optional.empty();
  }

  /// Leaves the suspects that are unequal and have changed.
  private Optional<String> checkUnchanged() {
    var primary = replication.primaryClient(keyspace);
    var unchanged = new TreeSet<>(suspects);
    try (var watch = primary.watchRaw(Range.all(), RawWatchOptions.fromNow())) {
      var wanted = read(originals);
      long readTs = primary.txn().timestamp();
      awaitWhileWatching(watch, unchanged, () -> hasStandbyReached(readTs));
      var stored = read(copies);
      long endTs = primary.txn().timestamp();
      awaitWhileWatching(watch, unchanged, () -> watch.checkpoint().orElse(0) >= endTs);
      long soon = latestClusterSecond() + EXPIRY_MARGIN_SECONDS;
      var keys = List.copyOf(suspects);
      for (int i = 0; i < keys.size(); i++) {
        var original = wanted.get(i).filter(value -> !value.isExpiredAt(soon));
        var copy = stored.get(i).filter(value -> !value.isExpiredAt(soon));
        if (original.equals(copy)) {
          suspects.remove(keys.get(i));
          equalKeys += original.isPresent() ? 1 : 0;
        } else if (unchanged.contains(keys.get(i))) {
          return Optional.of(describe(keys.get(i), original, copy));
        }
      }
      return Optional.empty();
    }
  }

  private static String describe(Key key, Optional<RawValue> original, Optional<RawValue> copy) {
    if (original.isPresent() && copy.isPresent()) {
      boolean hasValue = original.get().bytes().equals(copy.get().bytes());
      return "the standby has another %s for the raw key %s"
          .formatted(hasValue ? "expiry" : "value", key);
    }
    return "the standby %s raw key %s"
        .formatted(copy.isPresent() ? "has the extra" : "lacks the", key);
  }

  /// In the order of the suspects, with a digest in place of each value.
  private List<Optional<RawValue>> read(RawKeys keys) {
    return suspects.stream()
        .gather(Gatherers.mapConcurrent(PARALLEL_READS, key -> keys.get(key).map(RawValue::digest)))
        .toList();
  }

  private long latestClusterSecond() {
    return Math.max(
        replication.primaryClient(keyspace).clusterTime().time().getEpochSecond(),
        replication.standby().client(keyspace).clusterTime().time().getEpochSecond());
  }

  private boolean hasStandbyReached(long timestamp) {
    var status = new Standby(replication.standby().client(keyspace)).status();
    if (status.state().coverage().rawCheckpoint() >= timestamp) {
      return true;
    }
    if (!status.hasReplicator() || !status.state().coverage().followsRawKeys()) {
      throw cannotCompare(status.describe());
    }
    return false;
  }

  private void awaitWhileWatching(
      RawWatch watch, NavigableSet<Key> unchanged, BooleanSupplier condition) {
    var connection = replication.primary().connection();
    var deadline = connection.router().deadlineIn(connection.timeout());
    while (!condition.getAsBoolean()) {
      if (deadline.expired()) {
        throw cannotCompare("the standby or a watch has not caught up within --timeout");
      }
      watch.poll(POLL).ifPresent(set -> set.changes().forEach(one -> remove(unchanged, one)));
    }
  }

  private static void remove(NavigableSet<Key> keys, RawChange change) {
    switch (change) {
      case RawChange.Put put -> keys.remove(Key.of(put.key()));
      case RawChange.Delete delete -> keys.remove(Key.of(delete.key()));
      case RawChange.DeleteRange deletion -> remove(keys, deletion.range());
      case RawChange.Image image -> remove(keys, image.range());
    }
  }

  private static void remove(NavigableSet<Key> keys, Range range) {
    var tail = keys.tailSet(Key.of(range.start()), true);
    range.end().map(end -> tail.headSet(Key.of(end), false)).orElse(tail).clear();
  }

  private RejectedException cannotCompare(String cause) {
    return new RejectedException(
        "cannot compare the raw keys, such as %s, while the standby is behind: %s%s"
            .formatted(suspects.first(), cause, replication.standby().label(keyspace)),
        null);
  }
}
