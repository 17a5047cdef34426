package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.routing.KeyCodec;
import java.util.Optional;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// A put or a deletion of one key. Immutable.
public final class Change {
  private final ByteString key;
  private final @Nullable ByteString value;
  private final @Nullable ByteString oldValue;
  private final long startTimestamp;

  Change(Row row, KeyCodec codec) {
    this.key = codec.toUser(row.getKey());
    this.value = row.getOpType() == Row.OpType.PUT ? row.getValue() : null;
    this.oldValue =
        row.getOldValue().isEmpty() && !row.getCairnHasEmptyOldValue() ? null : row.getOldValue();
    this.startTimestamp = row.getStartTs();
  }

  Change(KeyValue pair) {
    this.key = ByteString.copyFrom(pair.key());
    this.value = ByteString.copyFrom(pair.value());
    this.oldValue = null;
    this.startTimestamp = 0;
  }

  /// A copy of the key.
  public byte[] key() {
    return key.toByteArray();
  }

  /// The key as text. Throws [IllegalStateException] if it is not UTF-8.
  public String keyString() {
    return Bytes.text(key, "key");
  }

  /// A copy of the new value; empty for a deletion.
  public Optional<byte[]> value() {
    return Optional.ofNullable(value).map(ByteString::toByteArray);
  }

  /// Like [#value], as text.
  public Optional<String> valueString() {
    return Optional.ofNullable(value).map(bytes -> Bytes.text(bytes, "value"));
  }

  /// A copy of the previous value; empty if the key did not exist, and in a snapshot.
  public Optional<byte[]> oldValue() {
    return Optional.ofNullable(oldValue).map(ByteString::toByteArray);
  }

  /// Like [#oldValue], as text.
  public Optional<String> oldValueString() {
    return Optional.ofNullable(oldValue).map(bytes -> Bytes.text(bytes, "value"));
  }

  /// Identifies its transaction; 0 in a snapshot.
  public long startTimestamp() {
    return startTimestamp;
  }

  /// The bytes of the key and the new value.
  public int size() {
    return key.size() + (value == null ? 0 : value.size());
  }

  /// `key=value` or `key deleted`, with other than printable ASCII bytes as `\xHH`.
  @Override
  public String toString() {
    return Printable.of(key()) + value().map(bytes -> "=" + Printable.of(bytes)).orElse(" deleted");
  }
}
