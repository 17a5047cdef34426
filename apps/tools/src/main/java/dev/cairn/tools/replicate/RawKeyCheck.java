package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.tools.io.ErrorLine;
import java.util.HashSet;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Finds a raw key that only one cluster has, for a standby whose raw keys are not followed.
final class RawKeyCheck {
  private static final int BATCH_KEYS = 64;

  private RawKeyCheck() {}

  /// A warning for the operator; empty if the standby has every raw key of the primary.
  static Optional<String> run(CairnClient primary, CairnClient standby) {
    try {
      return findMissing(primary, standby)
          .map(key ->
              "the primary has raw keys that the standby lacks, such as %s. They are not replicated; copy them with 'cairn export' and 'cairn import' before you empty the primary"
                  .formatted(key));
    } catch (CairnException e) {
      return Optional.of(
          "cannot tell whether the primary has raw keys, which are not replicated: "
              + ErrorLine.of(e));
    }
  }

  /// A raw key of `first` that `second` lacks.
  private static Optional<Key> findMissing(CairnClient first, CairnClient second) {
    boolean isApiV1 = first.txn().context().codec().prefix().isEmpty();
    var batches =
        first.raw().scanKeys(Range.all()).stream()
            .map(KeyValue::key)
            .filter(key -> !isApiV1 || !isVersionKey(key))
            .gather(Gatherers.windowFixed(BATCH_KEYS))
            .iterator();
    while (batches.hasNext()) {
      var keys = batches.next();
      var present = new HashSet<Key>();
      second.raw().batchGet(keys).forEach(pair -> present.add(Key.of(pair.key())));
      var missing = keys.stream().map(Key::of).filter(key -> !present.contains(key)).findFirst();
      if (missing.isPresent()) {
        return missing;
      }
    }
    return Optional.empty();
  }

  /// In API V1 a raw scan also returns the long values of transactions, under an encoded key and a
  /// timestamp.
  private static boolean isVersionKey(byte[] key) {
    return key.length > Long.BYTES && MemComparable.isEncoded(key, key.length - Long.BYTES);
  }
}
