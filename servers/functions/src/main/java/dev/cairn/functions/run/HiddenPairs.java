package dev.cairn.functions.run;

import dev.cairn.engine.Reads;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// The values of transactions that lie among the raw pairs, which functions neither see nor change.
///
/// @param mayContain tests a stored key without reading anything
/// @param contains decides on a snapshot, for a key that has passed `mayContain`
public record HiddenPairs(Predicate<byte[]> mayContain, BiPredicate<Reads, byte[]> contains) {
  /// For a format that keeps raw and transactional keys apart.
  public static final HiddenPairs NONE = new HiddenPairs(_ -> false, (_, _) -> false);
}
