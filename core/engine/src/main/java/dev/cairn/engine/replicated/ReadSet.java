package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The raw pairs that a write depends on.
///
/// @param ranges of the default column family
/// @param nowSeconds the time for expiry checks, fixed so that all replicas agree
/// @param digest SHA-256 of the keys and values in `ranges` that have not expired
@SuppressWarnings("ArrayRecordComponent") // only copied into a log entry, never compared
public record ReadSet(List<KeyRange> ranges, RawFormat format, long nowSeconds, byte[] digest) {
  public ReadSet {
    ranges = List.copyOf(ranges);
  }

  /// Describes what `data` holds in `ranges`.
  public static ReadSet of(Reads data, List<KeyRange> ranges, RawFormat format, long nowSeconds) {
    var digest = sha256();
    BiConsumer<byte[], byte @Nullable []> add =
        (key, value) -> {
          if (value != null && format.isLive(value, nowSeconds)) {
            digest.update(
                ByteBuffer.allocate(2 * Integer.BYTES)
                    .putInt(key.length)
                    .putInt(value.length)
                    .flip());
            digest.update(key);
            digest.update(value);
          }
        };
    for (var range : ranges) {
      if (range.end().equals(range.start().next())) {
        add.accept(range.start().bytes(), data.get(ColumnFamily.DEFAULT, range.start().bytes()));
        continue;
      }
      try (var cursor = data.cursor(ColumnFamily.DEFAULT, range)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          add.accept(cursor.key(), cursor.value());
        }
      }
    }
    return new ReadSet(ranges, format, nowSeconds, digest.digest());
  }

  public boolean isUnchangedIn(Reads data) {
    return Arrays.equals(digest, of(data, ranges, format, nowSeconds).digest);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }
}
