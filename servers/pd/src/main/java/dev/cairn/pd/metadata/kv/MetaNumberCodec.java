package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.ByteBuffer;

/// Encodes numbers as metadata values: 8 bytes, big-endian.
public final class MetaNumberCodec {
  private MetaNumberCodec() {}

  public static byte[] encode(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /// The number at `key`, or `absent` if there is none.
  public static long read(MetaView meta, Key key, long absent) {
    byte[] value = meta.get(key);
    return value == null ? absent : decode(key, value);
  }

  /// Decodes `value`; `key` is used only in the error message.
  public static long decode(Key key, byte[] value) {
    if (value.length != Long.BYTES) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "corrupt PD metadata: expected an 8-byte number but found "
              + value.length
              + " bytes at key '"
              + key
              + "'");
    }
    return ByteBuffer.wrap(value).getLong();
  }
}
