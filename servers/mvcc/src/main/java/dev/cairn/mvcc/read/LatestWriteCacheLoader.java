package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.Reads;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Fills [LatestWriteCache] once at startup from the existing write records, so that keys not
/// written since then are cached too.
///
/// It pauses every few thousand records, and keeps what it reads out of the block cache. Until it
/// finishes, every lookup goes to the engine.
///
/// Runs on its loop.
public final class LatestWriteCacheLoader {
  private static final int BATCH_RECORDS = 4_096;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final Duration CORRUPTION_PAUSE = Duration.ofSeconds(10);

  private final Engine engine;
  private final PutListener listener;
  private final LatestWriteCache cache;
  private final Loop loop;
  private byte[] previous = {};

  /// `listener` adds engine keys to the cache, and must already receive all new writes.
  public LatestWriteCacheLoader(
      Engine engine, PutListener listener, LatestWriteCache cache, Loop loop) {
    this.engine = engine;
    this.listener = listener;
    this.cache = cache;
    this.loop = loop;
  }

  /// Starts the scan, which ends on completion or when the loop closes.
  public void start() {
    start(() -> 1);
  }

  /// The same, with a number that says how fast to scan at the moment; at least 1.
  public void start(IntSupplier batchesPerPause) {
    loop.execute(() -> load(KeyRange.ALL, batchesPerPause));
  }

  private void load(KeyRange remaining, IntSupplier batchesPerPause) {
    try (var snapshot = engine.snapshot()) {
      snapshot.prepareBulkScan();
      var next = load(snapshot, remaining, BATCH_RECORDS * batchesPerPause.getAsInt());
      if (next == null) {
        cache.markLoaded();
      } else {
        loop.schedule(PAUSE, () -> load(next, batchesPerPause));
      }
    } catch (CorruptDataException _) {
      loop.schedule(CORRUPTION_PAUSE, () -> load(remaining, batchesPerPause));
    }
  }

  /// Returns what is left of `range`, or null.
  private @Nullable KeyRange load(Reads reads, KeyRange range, int recordsMax) {
    try (var cursor = reads.cursor(ColumnFamily.WRITE, range)) {
      boolean more = cursor.seekToFirst();
      for (int i = 0; more && i < recordsMax; i++) {
        load(cursor.key());
        more = cursor.next();
      }
      return more ? new KeyRange(Key.of(cursor.key()), range.end()) : null;
    }
  }

  /// Reports only the first record of each key, which is its newest.
  private void load(byte[] version) {
    if (!isSameKey(version, previous)) {
      listener.comes(version);
    }
    previous = version;
  }

  private static boolean isSameKey(byte[] one, byte[] other) {
    int length = one.length - Long.BYTES;
    return length >= 0
        && other.length == one.length
        && Arrays.equals(one, 0, length, other, 0, length);
  }
}
