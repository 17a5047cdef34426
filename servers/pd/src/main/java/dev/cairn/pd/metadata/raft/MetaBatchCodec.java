package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.WriteBatch;
import dev.cairn.pd.metadata.kv.MetaBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/// Encodes metadata changes for log entries and snapshots. Concatenated encodings are a valid
/// encoding.
///
/// ```
/// changes = change*
/// change  = 1 length(4) key length(4) value     put
///         | 2 length(4) key                     delete
/// ```
final class MetaBatchCodec {
  private static final byte PUT = 1;
  private static final byte DELETE = 2;

  private MetaBatchCodec() {}

  static byte[] encode(MetaBatch batch) {
    var out = new ByteArrayOutputStream();
    batch.forEach(
        (key, value) -> put(key.bytes(), value, out),
        key -> {
          out.write(DELETE);
          write(key.bytes(), out);
        });
    return out.toByteArray();
  }

  static void put(byte[] key, byte[] value, ByteArrayOutputStream out) {
    out.write(PUT);
    write(key, out);
    write(value, out);
  }

  private static void write(byte[] bytes, ByteArrayOutputStream out) {
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
    out.writeBytes(bytes);
  }

  /// Adds the changes to `batch`, in order.
  static void apply(ByteBuffer changes, WriteBatch batch) {
    var in = new FieldReader("PD metadata change", changes);
    while (in.hasRemaining()) {
      byte kind = in.readByte();
      switch (kind) {
        case PUT -> batch.put(ColumnFamily.DEFAULT, in.readBytes(), in.readBytes());
        case DELETE -> batch.delete(ColumnFamily.DEFAULT, in.readBytes());
        default -> throw new UnknownFormatException("PD metadata change of unknown kind " + kind);
      }
    }
  }
}
