package dev.cairn.backup.format;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.mvcc.record.RecordException;
import java.util.List;
import java.util.stream.Collectors;

/// Describes the transactional keys that a backup lacks because the cluster could not read them.
public final class DamagedKeys {
  /// The most keys that a segment or a message names.
  public static final int NAMED_MAX = 32;

  /// Ends the message about an incomplete backup.
  public static final String ADVICE =
      ". Restoring the other keys needs --allow-incomplete" + RecordException.ADVICE;

  private DamagedKeys() {}

  /// @param keys stored keys; there may be others if these are [#NAMED_MAX] or more
  public static String describe(List<Key> keys) {
    return keys.stream()
        .limit(NAMED_MAX)
        .map(key ->
            Printable.marked(
                MemComparable.isEncoded(key.bytes())
                    ? MemComparable.decode(key.bytes())
                    : key.bytes()))
        .collect(
            Collectors.joining(
                ", ",
                "keys whose records were damaged in the cluster: ",
                keys.size() < NAMED_MAX ? "" : " and possibly more"));
  }
}
