package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Change;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// The versions that the stores have of a range of transactional keys.
public record MvccHistory(CairnClient client, PdClient pd, Range range) {
  private static final long WATCH_BUFFER_BYTES = 16 << 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// The stored forms of the keys in a range that is not empty.
  public static KeyRange storedRange(KeyCodec codec, Range range) {
    var end =
        codec.upperBoundToWire(range.end().map(ByteString::copyFrom).orElse(ByteString.EMPTY));
    return new KeyRange(
        codec.toStored(codec.toWire(ByteString.copyFrom(range.start()))),
        end.isEmpty() ? Key.EMPTY : codec.toStored(end));
  }

  /// Names the times that can be read, if GC has passed `timestamp`.
  public static Optional<String> gcObstacle(CairnClient client, long timestamp) {
    var context = client.txn().context();
    long safePoint = context.cluster().safePoint(context.timeout()).orElse(0);
    return Timestamps.isBefore(timestamp, safePoint)
        ? Optional.of(
            "%s is below the GC safe point; the stores have the history from %s until now"
                .formatted(describe(timestamp), describe(safePoint)))
        : Optional.empty();
  }

  /// Why the versions may not show the state at `timestamp` and every change after it.
  public Optional<String> obstacle(long timestamp) {
    return gcObstacle(client, timestamp).or(() -> breakAfter(timestamp));
  }

  /// A recovery of PD changes no version, and an import with a later commit ts is a version.
  private Optional<String> breakAfter(long timestamp) {
    var stored = storedRange(client.txn().context().codec(), range);
    return PdClient.await(new BreakClient(pd).after(timestamp)).stream()
        .filter(change -> change.cause() != HistoryBreak.Cause.PD_RECOVERY)
        .filter(change -> change.range().overlaps(stored) && change.isAfter(timestamp))
        .filter(change -> !Timestamps.isAfter(change.commitTs(), timestamp))
        .findFirst()
        .map(change ->
            "the stores' history of the range has a break after %s: %s"
                .formatted(describe(timestamp), change.describe()));
  }

  /// The state at `timestamp`. Reading it fails once GC has passed it.
  public RangeState at(long timestamp) {
    var snapshot = client.txn().snapshotAt(timestamp);
    return () ->
        snapshot.scan(range).stream()
            .map(pair ->
                new Pair(
                    ByteString.copyFrom(pair.key()),
                    ByteString.copyFrom(pair.value()),
                    Pair.NEVER));
  }

  /// Passes on the puts after `fromTs` and up to `toTs`, oldest first.
  public void readPuts(long fromTs, long toTs, Consumer<List<Pair>> sink) {
    var options =
        WatchOptions.from(fromTs).withLargeCommitsInParts().withBufferBytes(WATCH_BUFFER_BYTES);
    try (var watch = client.watch(range, options)) {
      var context = client.txn().context();
      var deadline = context.router().deadlineIn(context.timeout());
      while (watch.checkpoint().orElse(fromTs) < toTs) {
        var set = watch.poll(POLL_INTERVAL).orElse(null);
        var obstacle = set == null ? watch.obstacle() : Optional.<String>empty();
        if (obstacle.isEmpty()) {
          deadline = context.router().deadlineIn(context.timeout());
        } else if (deadline.expired()) {
          fail("cannot read the changes of the range: " + obstacle.get());
        }
        if (set != null && set.timestamp() <= toTs) {
          sink.accept(set.changes().stream().flatMap(one -> toPair(one).stream()).toList());
        }
      }
    }
  }

  private static Optional<Pair> toPair(Change change) {
    return change
        .value()
        .map(value ->
            new Pair(ByteString.copyFrom(change.key()), ByteString.copyFrom(value), Pair.NEVER));
  }

  /// A writer that keeps every write after `startTs`. It fails once the state at that time or at
  /// `oldestTs` may have changed.
  public DifferenceWriter writer(long startTs, long oldestTs) {
    return new TxnDifferenceWriter(
        client.txn(),
        startTs,
        () -> LongStream.of(oldestTs, startTs).distinct().forEach(this::require));
  }

  /// A writer for deletions, which no break can make wrong. Any role that may write can use it.
  public DifferenceWriter deleter(long startTs) {
    return new TxnDifferenceWriter(
        client.txn(), startTs, () -> gcObstacle(client, startTs).ifPresent(MvccHistory::fail));
  }

  /// Throws [CairnException] if there is an [#obstacle].
  public void require(long timestamp) {
    obstacle(timestamp).ifPresent(MvccHistory::fail);
  }

  private static void fail(String obstacle) {
    throw new CairnException(ErrorCode.REQUEST_FAILED, obstacle);
  }

  private static String describe(long timestamp) {
    return Timestamps.toInstant(timestamp) + " (TSO " + timestamp + ")";
  }
}
