package dev.cairn.tools.replicate;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the primary, and cuts what it reads into the standby's transactions. Not thread-safe.
///
/// The watch runs during the first copy too, and each part is read at its current checkpoint. So no
/// changes pile up, and GC is held for seconds, however long the copy takes.
final class BatchReader implements AutoCloseable {
  private static final int BATCH_KEYS = 16_384;

  /// What the first copy adds to a batch.
  private static final int COPY_KEYS = 4_096;

  private static final int COPY_SHARES = 4;
  private static final long IDLE_NANOS = 1_000_000_000L;
  private static final Duration IDLE_POLL = Duration.ofMillis(50);
  private static final Duration BUSY_POLL = Duration.ofMillis(5);

  private final CairnClient primary;
  private final long batchBytes;
  private final Watch watch;
  private ReplicationState position;
  private Map<Key, Optional<byte[]>> changes = new HashMap<>();
  private long changeBytes;
  private @Nullable ByteString userValue;

  /// The next part of a large commit, once it has been read.
  private @Nullable ChangeSet part;

  /// One transaction for the standby. Its changes, where empty is a deletion, must all be taken
  /// before the next batch.
  ///
  /// @param position where the standby is afterwards
  /// @param isLarge whether there is more than one part
  record Batch(
      ReplicationState position, boolean isLarge, Iterator<Map<Key, Optional<byte[]>>> parts) {}

  BatchReader(CairnClient primary, ReplicationState start, MemoryShare memory) {
    this.batchBytes = memory.batchBytes();
    this.primary = primary;
    this.position = start;
    // Release 0.3 did not keep it.
    this.userValue =
        start.heartbeat() == null ? userValueAt(start.checkpoint()) : start.userValue();
    this.watch =
        primary.watch(
            Range.all(),
            WatchOptions.from(start.checkpoint(), start.primary())
                .withBufferBytes(memory.bufferBytes())
                .withLargeCommitsInParts());
  }

  /// Why the checkpoint does not advance; empty if it does.
  String obstacle() {
    return watch.obstacle().orElse("");
  }

  /// Keeps adding commits while `isWriterBusy`, so that a batch is as large as the standby's speed
  /// requires. While nothing changes it returns after a second, or sooner if `isAwaited`.
  Batch next(BooleanSupplier isWriterBusy, BooleanSupplier isAwaited) {
    if (part == null) {
      return nextCommits(isWriterBusy, isAwaited);
    }
    userValue = userValueAt(part.timestamp());
    position = position.at(part.timestamp(), position.nextKey(), userValue);
    return new Batch(position, true, new Parts());
  }

  /// Takes whole commits, and the next part of the first copy.
  private Batch nextCommits(BooleanSupplier isWriterBusy, BooleanSupplier isAwaited) {
    startChanges();
    var nextKey = position.nextKey();
    long idleUntil = System.nanoTime() + IDLE_NANOS;
    boolean isReady = false;
    for (int sets = 0; part == null && !isFull() && sets < BATCH_KEYS; ) {
      boolean isBusy = isWriterBusy.getAsBoolean();
      boolean isDue = nextKey != null || (isReady && !isBusy);
      var set = watch.poll(isDue ? Duration.ZERO : isReady ? BUSY_POLL : IDLE_POLL);
      if (set.isEmpty() && isDue) {
        break;
      }
      if (set.isPresent() && set.get().checkpoint().isEmpty()) {
        part = set.get();
      } else if (set.isPresent()) {
        add(set.get());
        sets++;
      }
      isReady = sets > 0 || isAwaited.getAsBoolean() || System.nanoTime() - idleUntil >= 0;
    }
    long checkpoint = watch.checkpoint().orElseThrow();
    var copiedUntil = nextKey == null ? null : copy(nextKey, checkpoint);
    position = position.at(checkpoint, copiedUntil, userValue);
    return new Batch(position, false, List.of(changes).iterator());
  }

  /// Returns the first key that did not fit, or null.
  private @Nullable Key copy(Key from, long timestamp) {
    int keysMax = changes.size() + COPY_KEYS;
    long bytesMax = changeBytes + batchBytes / COPY_SHARES;
    for (var pair : primary.txn().snapshotAt(timestamp).scan(Range.from(from.bytes()))) {
      var key = Key.of(pair.key());
      if (changes.size() >= keysMax || changeBytes >= bytesMax) {
        return key;
      }
      add(key, Optional.of(pair.value()));
    }
    return null;
  }

  private void startChanges() {
    changes = new HashMap<>();
    changeBytes = 0;
  }

  private void add(ChangeSet set) {
    for (var change : set.changes()) {
      var key = Key.of(change.key());
      if (position.isCopied(key)) {
        add(key, change.value());
      }
    }
  }

  private void add(Key key, Optional<byte[]> value) {
    if (key.equals(Standby.STATE_KEY)) {
      userValue = ReplicationState.userValueOf(value);
    } else {
      changes.put(key, value);
      changeBytes += (long) key.length() + value.map(bytes -> bytes.length).orElse(0);
    }
  }

  private boolean isFull() {
    return changes.size() >= BATCH_KEYS || changeBytes >= batchBytes;
  }

  private @Nullable ByteString userValueAt(long timestamp) {
    return position.isCopied(Standby.STATE_KEY)
        ? Standby.userValue(primary.txn().snapshotAt(timestamp))
        : null;
  }

  @Override
  public void close() {
    watch.close();
  }

  /// The watch has received the whole commit, so this does not wait for the primary.
  private final class Parts implements Iterator<Map<Key, Optional<byte[]>>> {
    @Override
    public boolean hasNext() {
      return part != null;
    }

    @Override
    public Map<Key, Optional<byte[]>> next() {
      if (part == null) {
        throw new NoSuchElementException("the commit has ended");
      }
      startChanges();
      add(part);
      part = part.checkpoint().isPresent() ? null : watch.next();
      return changes;
    }
  }
}
