package dev.cairn.server.raw;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.WriteCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.Context;

/// Deletes the expired pairs that slowed a scan down, so that later scans need not wait for the TTL
/// checker's next round. As there, the expiry is checked again on apply. Thread-safe.
///
/// A pair must have expired by PD's timestamps and the store's own clock too, so no single wrong
/// clock destroys anything early.
///
/// At most one such write is in flight. A refused one is not repeated; the next scan tries again.
public final class ExpiredPairRemover {
  private static final int KEYS_MIN = 256;
  private static final int KEYS_MAX = 4_096;
  private static final int BYTES_MAX = 256 << 10;
  private static final long SKEW_SECONDS_MAX = 5;

  private final RawWriteExecutor writer;
  private final LongSupplier passedTimestamp;
  private final AtomicBoolean writing = new AtomicBoolean();

  ExpiredPairRemover(RawWriteExecutor writer, LongSupplier passedTimestamp) {
    this.writer = writer;
    this.passedTimestamp = passedTimestamp;
  }

  /// Starts deleting the skipped pairs if there are enough of them. Never blocks.
  public void remove(Context context, ColumnFamily family, Skipped skipped) {
    if (skipped.keys.size() < KEYS_MIN && !skipped.isFull()) {
      return;
    }
    long passedSeconds =
        TimeUnit.MILLISECONDS.toSeconds(Timestamps.physicalMillis(passedTimestamp.getAsLong()));
    long nowSeconds = Math.min(skipped.nowSeconds, passedSeconds);
    // With a larger skew, every scan might propose a write that deletes nothing.
    if (skipped.nowSeconds - nowSeconds <= SKEW_SECONDS_MAX && writing.compareAndSet(false, true)) {
      writer.submit(
          context.toBuilder().setReplicaRead(false).build(),
          new WriteCommand.DeleteExpired(family, skipped.keys, writer.rules().format(), nowSeconds),
          _ -> writing.set(false));
    }
  }

  /// The first keys that one scan found expired. Not thread-safe.
  public static final class Skipped {
    private final List<byte[]> keys = new ArrayList<>();
    private final long nowSeconds;
    private int bytes;

    public Skipped(long nowSeconds) {
      this.nowSeconds = nowSeconds;
    }

    public boolean isFull() {
      return keys.size() >= KEYS_MAX || bytes >= BYTES_MAX;
    }

    public void add(byte[] storedKey) {
      keys.add(storedKey);
      bytes += storedKey.length;
    }
  }
}
