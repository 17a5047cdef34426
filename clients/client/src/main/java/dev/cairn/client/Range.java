package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.client.routing.ScanCursor;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A range of keys in unsigned byte order. It includes its start and excludes its end. Immutable.

public final class Range {
  private final ByteString start;

  /// Null for unbounded.
  private final @Nullable ByteString end;

  Range(ByteString start, @Nullable ByteString end) {
    this.start = start;
    this.end = end;
    if (end != null && ByteString.unsignedLexicographicalComparator().compare(start, end) > 0) {
      throw new IllegalArgumentException("the start of the range " + this + " is after its end");
    }
  }

  /// All keys.
  public static Range all() {
    return new Range(ByteString.EMPTY, null);
  }

  /// The keys from `start` up to `end`. An empty `end` is the first key; for no end, use `from`.
  public static Range of(byte[] start, byte[] end) {
    return new Range(Bytes.of(start, "start"), Bytes.of(end, "end"));
  }

  /// Like [#of(byte[], byte[])], in UTF-8.
  public static Range of(String start, String end) {
    return new Range(Bytes.of(start, "start"), Bytes.of(end, "end"));
  }

  /// All keys from `start` on.
  public static Range from(byte[] start) {
    return new Range(Bytes.of(start, "start"), null);
  }

  /// Like [#from(byte[])], in UTF-8.
  public static Range from(String start) {
    return new Range(Bytes.of(start, "start"), null);
  }

  /// One key.
  public static Range key(byte[] key) {
    return key(Bytes.of(key, "key"));
  }

  /// Like [#key(byte[])], in UTF-8.
  public static Range key(String key) {
    return key(Bytes.of(key, "key"));
  }

  static Range key(ByteString key) {
    return new Range(key, key.concat(ByteString.copyFrom(new byte[1])));
  }

  /// The keys that begin with `prefix`.
  public static Range prefix(byte[] prefix) {
    return prefix(Bytes.of(prefix, "prefix"));
  }

  /// Like [#prefix(byte[])], in UTF-8.
  public static Range prefix(String prefix) {
    return prefix(Bytes.of(prefix, "prefix"));
  }

  private static Range prefix(ByteString prefix) {
    var end = PrefixRange.end(prefix);
    return new Range(prefix, end.isEmpty() ? null : end);
  }

  /// A copy of the first key.
  public byte[] start() {
    return start.toByteArray();
  }

  /// A copy of the first key after the range; empty if the range has no end.
  public Optional<byte[]> end() {
    return Optional.ofNullable(end).map(ByteString::toByteArray);
  }

  ScanCursor cursor(KeyCodec codec, boolean reverse) {
    var high = codec.upperBoundToWire(end == null ? ByteString.EMPTY : end);
    var cursor = new ScanCursor(codec, codec.toWire(start), high, reverse);
    if (start.equals(end)) {
      cursor.finish();
    }
    return cursor;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Range range
        && start.equals(range.start)
        && Objects.equals(end, range.end);
  }

  @Override
  public int hashCode() {
    return Objects.hash(start, end);
  }

  @Override
  public String toString() {
    return "[" + quote(start) + ", " + (end == null ? "unbounded" : quote(end)) + ")";
  }

  private static String quote(ByteString key) {
    return "'" + Printable.of(key.toByteArray()) + "'";
  }
}
