package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.RawKvClient;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A key with one writer, whose value counts up. So a read is wrong if it finds less than was
/// acknowledged, or read by anybody, before it began, or more than was ever tried.
///
/// Thread-safe, with one writer at a time.
final class CountedKey {
  private final ByteString key;
  private final AtomicLong known = new AtomicLong();
  private volatile long tried;

  CountedKey(String key) {
    this.key = ByteString.copyFromUtf8(key);
  }

  ByteString key() {
    return key;
  }

  /// Writes the next number. If this throws, it may have happened or not, now or later: the key is
  /// not to be written again.
  void write(RawKvClient client) {
    long next = tried + 1;
    tried = next;
    client.put(key, ByteString.copyFromUtf8(Long.toString(next)));
    known.accumulateAndGet(next, Math::max);
  }

  /// Reads it, and tells what is wrong with what is read.
  @Nullable String check(RawKvClient client) {
    long atLeast = known.get();
    var value = client.get(key);
    long found = value.map(text -> Long.parseLong(text.toStringUtf8())).orElse(0L);
    if (found < atLeast || found > tried) {
      return "%s holds %s, but %d was acknowledged or read before"
          .formatted(key.toStringUtf8(), found == 0 ? "nothing" : Long.toString(found), atLeast);
    }
    known.accumulateAndGet(found, Math::max);
    return null;
  }
}
