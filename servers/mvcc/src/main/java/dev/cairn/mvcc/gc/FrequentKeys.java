package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/// Finds the keys that get the most write records, in bounded memory. It runs the algorithm of
/// Misra and Gries ("Finding repeated elements", 1982) on a sample, and so keeps every key with
/// clearly more than a thousandth of the records. Thread-safe.
final class FrequentKeys {
  private static final int KEYS_MAX = 1_024;
  private static final int KEY_BYTES_MAX = 1_024;

  /// One record in 32 is sampled, by the high bits of its multiplicative hash.
  private static final int SAMPLING_BITS = 5;

  private static final int HASH_MULTIPLIER = 0x9E3779B9;
  private static final int SAMPLES_MIN = 4;

  private final TreeMap<Key, Long> samples = new TreeMap<>();

  /// @param version a stored key with its timestamp
  void onWrite(byte[] version) {
    if (version.length <= KEY_BYTES_MAX
        && Integer.numberOfLeadingZeros(Arrays.hashCode(version) * HASH_MULTIPLIER)
            >= SAMPLING_BITS) {
      add(StoredKeys.key(version));
    }
  }

  private synchronized void add(Key key) {
    samples.merge(key, 1L, Long::sum);
    if (samples.size() > KEYS_MAX) {
      samples.replaceAll((_, count) -> count - 1);
      samples.values().removeIf(count -> count == 0);
    }
  }

  /// The frequent transactional keys in `range`, as they are stored.
  synchronized List<Key> in(KeyRange range) {
    var found = new ArrayList<Key>();
    for (var entry : samples.tailMap(range.start()).entrySet()) {
      var key = entry.getKey();
      if (!range.contains(key)) {
        break;
      }
      if (entry.getValue() >= SAMPLES_MIN && MemComparable.isEncoded(key.bytes())) {
        found.add(key);
      }
    }
    return found;
  }
}
