package dev.cairn.base.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/// An immutable byte string in unsigned lexicographic order, the order of all Cairn key spaces.
///
/// As the end of a range the empty key means infinity; see [KeyRange].
public final class Key implements Comparable<Key> {
  /// The first key of every key space.
  public static final Key EMPTY = new Key(new byte[0]);

  private final byte[] bytes;

  /// Computed lazily and cached, as in [String], because a key is looked up in several maps.
  private int hash;

  private Key(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Wraps `bytes` without copying; the caller must not modify them afterwards.
  public static Key of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Key(bytes);
  }

  /// The UTF-8 bytes of `text`.
  public static Key of(String text) {
    return of(text.getBytes(UTF_8));
  }

  /// The backing array, not a copy. Must not be modified.
  public byte[] bytes() {
    return bytes;
  }

  /// Length in bytes.
  public int length() {
    return bytes.length;
  }

  /// Whether this is the empty key.
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /// The smallest key that is greater than this one.
  public Key next() {
    return new Key(Arrays.copyOf(bytes, bytes.length + 1));
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key key && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    int cached = hash;
    if (cached == 0) {
      cached = Arrays.hashCode(bytes);
      hash = cached;
    }
    return cached;
  }

  /// Escapes non-printable bytes as `\xHH`, for logs.
  @Override
  public String toString() {
    return Redaction.isOn() ? Redaction.HIDDEN : Printable.of(bytes);
  }
}
