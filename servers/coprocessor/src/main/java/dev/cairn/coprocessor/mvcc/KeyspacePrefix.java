package dev.cairn.coprocessor.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Arrays;

/// The prefix that API V2 puts before TiDB's keys; empty in API V1.
public final class KeyspacePrefix {
  public static final KeyspacePrefix NONE = new KeyspacePrefix(Key.EMPTY, Key.EMPTY);

  private final Key prefix;
  private final Key end;

  /// @param end the first key after the keyspace
  public KeyspacePrefix(Key prefix, Key end) {
    this.prefix = prefix;
    this.end = end;
  }

  int length() {
    return prefix.length();
  }

  /// Removes the prefix from a range within the keyspace.
  public KeyRange strip(KeyRange range) {
    boolean isOpen = range.end().isEmpty() || range.end().equals(end);
    return new KeyRange(
        Key.of(strip(range.start().bytes())),
        isOpen ? Key.EMPTY : Key.of(strip(range.end().bytes())));
  }

  byte[] strip(byte[] key) {
    return prefix.isEmpty() ? key : Arrays.copyOfRange(key, prefix.length(), key.length);
  }

  public KeyRange add(KeyRange range) {
    return new KeyRange(add(range.start()), range.end().isEmpty() ? end : add(range.end()));
  }

  private Key add(Key key) {
    if (prefix.isEmpty()) {
      return key;
    }
    var joined = Arrays.copyOf(prefix.bytes(), prefix.length() + key.length());
    System.arraycopy(key.bytes(), 0, joined, prefix.length(), key.length());
    return Key.of(joined);
  }

  /// The stored form of a range that lacks the prefix.
  public KeyRange toStored(KeyRange range) {
    var full = add(range);
    return new KeyRange(toStored(full.start()), toStored(full.end()));
  }

  private static Key toStored(Key key) {
    return key.isEmpty() ? key : StoredKeys.of(key.bytes());
  }
}
