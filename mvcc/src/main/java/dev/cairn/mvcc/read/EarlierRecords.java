package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.Reads;
import java.time.Duration;
import java.util.Arrays;

/// Fills [NewestRecords] once at startup from the existing write records, so that keys not written
/// since then are cached too.
///
/// It pauses every few thousand records, using about 5% of a core for 75,000 records a second.
/// Until it finishes, every lookup goes to the engine.
///
/// Runs on its loop.
public final class EarlierRecords {
  private static final int RECORDS_AT_ONCE = 4_096;
  private static final Duration REST = Duration.ofMillis(50);

  private final Reads engine;
  private final PutListener listener;
  private final NewestRecords newest;
  private final Loop loop;
  private byte[] last = {};

  /// `listener` adds engine keys to the cache, and must already receive all new writes.
  public EarlierRecords(Reads engine, PutListener listener, NewestRecords newest, Loop loop) {
    this.engine = engine;
    this.listener = listener;
    this.newest = newest;
    this.loop = loop;
  }

  /// Starts the scan, which ends on completion or when the loop closes.
  public void start() {
    loop.execute(() -> look(KeyRange.ALL));
  }

  private void look(KeyRange left) {
    try (var cursor = engine.cursor(ColumnFamily.WRITE, left)) {
      boolean more = cursor.seekToFirst();
      for (int i = 0; more && i < RECORDS_AT_ONCE; i++) {
        look(cursor.key());
        more = cursor.next();
      }
      if (!more) {
        newest.knowsEarlier();
      } else {
        var rest = new KeyRange(Key.of(cursor.key()), left.end());
        loop.schedule(REST, () -> look(rest));
      }
    }
  }

  /// Reports only the first record of each key, which is its newest.
  private void look(byte[] version) {
    if (!isOfSameKey(version, last)) {
      listener.comes(version);
    }
    last = version;
  }

  private static boolean isOfSameKey(byte[] one, byte[] other) {
    int length = one.length - Long.BYTES;
    return length >= 0
        && other.length == one.length
        && Arrays.equals(one, 0, length, other, 0, length);
  }
}
