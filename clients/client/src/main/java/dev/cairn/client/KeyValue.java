package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.routing.KeyCodec;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// A key and its value. Immutable.

public final class KeyValue {
  private final ByteString key;
  private final ByteString value;

  KeyValue(ByteString key, ByteString value) {
    this.key = key;
    this.value = value;
  }

  /// A pair of copies of these bytes.
  public static KeyValue of(byte[] key, byte[] value) {
    return new KeyValue(Bytes.of(key, "key"), Bytes.of(value, "value"));
  }

  /// A pair of the UTF-8 bytes of these strings.
  public static KeyValue of(String key, String value) {
    return new KeyValue(Bytes.of(key, "key"), Bytes.of(value, "value"));
  }

  static KeyValue fromWire(KvPair pair, KeyCodec codec) {
    return new KeyValue(codec.toUser(pair.getKey()), pair.getValue());
  }

  KvPair toWire(KeyCodec codec) {
    return KvPair.newBuilder().setKey(codec.toWire(key)).setValue(value).build();
  }

  /// A copy of the key.
  public byte[] key() {
    return key.toByteArray();
  }

  /// A copy of the value.
  public byte[] value() {
    return value.toByteArray();
  }

  /// The key as text. Throws [IllegalStateException] if it is not UTF-8.
  public String keyString() {
    return Bytes.text(key, "key");
  }

  /// The value as text. Throws [IllegalStateException] if it is not UTF-8.
  public String valueString() {
    return Bytes.text(value, "value");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyValue pair && key.equals(pair.key) && value.equals(pair.value);
  }

  @Override
  public int hashCode() {
    return 31 * key.hashCode() + value.hashCode();
  }

  /// `key=value`, with other than printable ASCII bytes as `\xHH`.
  @Override
  public String toString() {
    return Printable.of(key()) + "=" + Printable.of(value());
  }
}
