package dev.cairn.tools.drill;

import dev.cairn.client.RawKv;
import dev.cairn.tools.io.WriteRetries;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A counter with a single writer. A read is wrong if it returns less than was acknowledged or read
/// before it started, or more than was ever attempted.
///
/// Thread-safe, with one writer at a time.
final class CountedKey {
  private final String key;
  private final AtomicLong lowerBound = new AtomicLong();
  private volatile long attempted;

  CountedKey(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  /// Writes the next number. If this throws, the write may still be applied, so do not write the
  /// key again.
  void write(RawKv client) {
    long next = attempted + 1;
    attempted = next;
    WriteRetries.run(DrillWorkload.TIMEOUT, () -> client.put(key, Long.toString(next)));
    lowerBound.accumulateAndGet(next, Math::max);
  }

  /// Reads the key and returns a description of the violation, or null.
  @Nullable String check(RawKv client) {
    long atLeast = lowerBound.get();
    var value = client.get(key);
    long found = value.map(Long::parseLong).orElse(0L);
    if (found < atLeast || found > attempted) {
      return "%s holds %s, but %d was acknowledged or read before"
          .formatted(key, found == 0 ? "nothing" : Long.toString(found), atLeast);
    }
    lowerBound.accumulateAndGet(found, Math::max);
    return null;
  }
}
