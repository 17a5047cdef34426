package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.io.ErrorLine;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares a standby with its primary, which finds the changes that no feed reports. Each part is
/// read at the standby's current checkpoint, so both clusters may keep changing. The standby
/// remembers a difference until a later comparison finds none.
final class Verification {
  static final String ADVICE =
      "the primary has changed outside transactions or lost data, or something else wrote to the standby. Save the standby with 'cairn export' before you change it: it may have the only copy of a commit. Then correct its keys and run --verify again, or replicate to a new, empty cluster or keyspace";

  private static final int PART_KEYS = 4_096;

  private final CairnClient primary;
  private final Standby standby;
  private long equalKeys;
  private @Nullable String difference;

  Verification(CairnClient primary, Standby standby) {
    this.primary = primary;
    this.standby = standby;
  }

  /// Returns the number of keys. Throws [RejectedException] at the first difference.
  ///
  /// @param before the standby's state at the start
  long run(ReplicationState before) {
    for (Key from = Key.EMPTY; from != null; ) {
      from = comparePart(Range.from(from.bytes()));
    }
    if (difference != null) {
      throw new RejectedException(difference + ": " + ADVICE + remember(difference), null);
    }
    if (before.difference() != null) {
      // Another comparison may have found something new meanwhile.
      standby.update((stored, _) ->
          Objects.equals(before.difference(), stored.difference())
              ? stored.withDifference(null)
              : null);
    }
    return equalKeys;
  }

  /// Returns an addition to the error if that fails.
  private String remember(String found) {
    try {
      standby.update((stored, _) -> stored.withDifference(found));
      return "";
    } catch (CairnException e) {
      return ". --status will not show this, since the standby cannot be written: "
          + ErrorLine.of(e);
    }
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
