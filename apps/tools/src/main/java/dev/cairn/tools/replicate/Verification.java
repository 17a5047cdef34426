package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Compares a standby with its primary, which finds the changes that no feed reports. Each part is
/// read at the standby's current checkpoint, so both clusters may keep changing.
final class Verification {
  private static final int PART_KEYS = 4_096;

  private final CairnClient primary;
  private final Standby standby;
  private long equalKeys;

  Verification(CairnClient primary, Standby standby) {
    this.primary = primary;
    this.standby = standby;
  }

  /// Returns the number of keys. Throws [RejectedException] at the first difference.
  long run() {
    for (Key from = Key.EMPTY; from != null; ) {
      from = comparePart(Range.from(from.bytes()));
    }
    return equalKeys;
  }

  /// Returns the start of the next part, or null after the last.
  private @Nullable Key comparePart(Range range) {
    var snapshot = standby.client().txn().snapshot();
    long checkpoint = Standby.consistentState(snapshot).checkpoint();
    var originals = primary.txn().snapshotAt(checkpoint).scan(range).iterator();
    var copies = snapshot.scan(range).iterator();
    while (true) {
      var original = next(originals);
      var copy = next(copies);
      if (copy != null
          && (original == null || Arrays.compareUnsigned(copy.key(), original.key()) < 0)) {
        throw difference("has the extra", copy);
      }
      if (original == null) {
        return null;
      }
      if (!original.equals(copy)) {
        boolean hasKey = copy != null && Arrays.equals(copy.key(), original.key());
        throw difference(hasKey ? "has another value for the" : "lacks the", original);
      }
      if (++equalKeys % PART_KEYS == 0) {
        return Key.of(original.key()).next();
      }
    }
  }

  private static @Nullable KeyValue next(Iterator<KeyValue> pairs) {
    while (pairs.hasNext()) {
      var pair = pairs.next();
      if (!Key.of(pair.key()).equals(Standby.STATE_KEY)) {
        return pair;
      }
    }
    return null;
  }

  private static RejectedException difference(String kind, KeyValue pair) {
    return new RejectedException(
        "the standby %s key %s: the primary changed outside transactions, or something else wrote to the standby; start again with an empty one"
            .formatted(kind, Printable.of(pair.key())),
        null);
  }
}
