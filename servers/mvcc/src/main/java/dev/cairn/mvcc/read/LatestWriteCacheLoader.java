package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.Reads;
import java.time.Duration;
import java.util.Arrays;

/// Fills [LatestWriteCache] once at startup from the existing write records, so that keys not
/// written since then are cached too.
///
/// It pauses every few thousand records, using about 5% of a core for 75,000 records a second.
/// Until it finishes, every lookup goes to the engine.
///
/// Runs on its loop.
public final class LatestWriteCacheLoader {
  private static final int BATCH_RECORDS = 4_096;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final Duration CORRUPTION_PAUSE = Duration.ofSeconds(10);

  private final Reads engine;
  private final PutListener listener;
  private final LatestWriteCache cache;
  private final Loop loop;
  private byte[] previous = {};

  /// `listener` adds engine keys to the cache, and must already receive all new writes.
  public LatestWriteCacheLoader(
      Reads engine, PutListener listener, LatestWriteCache cache, Loop loop) {
    this.engine = engine;
    this.listener = listener;
    this.cache = cache;
    this.loop = loop;
  }

  /// Starts the scan, which ends on completion or when the loop closes.
  public void start() {
    loop.execute(() -> load(KeyRange.ALL));
  }

  private void load(KeyRange remaining) {
    try (var cursor = engine.cursor(ColumnFamily.WRITE, remaining)) {
      boolean more = cursor.seekToFirst();
      for (int i = 0; more && i < BATCH_RECORDS; i++) {
        load(cursor.key());
        more = cursor.next();
      }
      if (!more) {
        cache.markLoaded();
      } else {
        var next = new KeyRange(Key.of(cursor.key()), remaining.end());
        loop.schedule(PAUSE, () -> load(next));
      }
    } catch (CorruptDataException _) {
      loop.schedule(CORRUPTION_PAUSE, () -> load(remaining));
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
