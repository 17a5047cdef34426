package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Compares the transactional keys of one keyspace. Each part is read at the standby's current
/// checkpoint, so both clusters may keep changing. Single use.
final class TxnComparison {
  private static final int PART_KEYS = 4_096;

  private final CairnClient primary;
  private final Standby standby;
  private long equalKeys;
  private @Nullable String difference;

  TxnComparison(CairnClient primary, Standby standby) {
    this.primary = primary;
    this.standby = standby;
  }

  /// Describes the first difference.
  Optional<String> run() {
    for (Key from = Key.EMPTY; from != null; ) {
      from = comparePart(Range.from(from.bytes()));
    }
    return Optional.ofNullable(difference);
  }

  long equalKeys() {
    return equalKeys;
  }

  /// Returns the start of the next part; null after the last, or at a difference.
  private @Nullable Key comparePart(Range range) {
    var snapshot = standby.client().txn().snapshot();
    var state = Standby.copiedState(snapshot);
    var source = primary.txn().snapshotAt(state.checkpoint());
    var originals = source.scan(range).iterator();
    var copies = snapshot.scan(range).iterator();
    while (true) {
      var original = next(originals);
      var copy = next(copies);
      if (copy != null
          && (original == null || Arrays.compareUnsigned(copy.key(), original.key()) < 0)) {
        return differs("has the extra", copy.key());
      }
      if (original == null) {
        var userValue = Standby.userValue(source);
        equalKeys += userValue == null ? 0 : 1;
        return Objects.equals(userValue, state.userValue())
            ? null
            : differs("has another value for the", Standby.STATE_KEY.bytes());
      }
      if (!original.equals(copy)) {
        boolean hasKey = copy != null && Arrays.equals(copy.key(), original.key());
        return differs(hasKey ? "has another value for the" : "lacks the", original.key());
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

  private @Nullable Key differs(String kind, byte[] key) {
    difference = "the standby " + kind + " key " + Key.of(key);
    return null;
  }
}
