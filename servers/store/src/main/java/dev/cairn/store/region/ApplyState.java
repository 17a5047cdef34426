package dev.cairn.store.region;

import dev.cairn.base.bytes.FieldReader;
import java.nio.ByteBuffer;

/// A peer's last applied entry. It is written in the same batch as the entries' changes.
///
/// On disk: `index(8) term(8)`, big-endian.
public record ApplyState(long index, long term) {
  /// The state of a peer that has no data.
  public static final ApplyState NONE = new ApplyState(0, 0);

  /// A Region's log starts after this entry, so that 0 to 4 can mean uninitialized.
  public static final ApplyState INITIAL = new ApplyState(5, 5);

  static final int SIZE = 16;

  byte[] encode() {
    return ByteBuffer.allocate(SIZE).putLong(index).putLong(term).array();
  }

  static ApplyState decode(byte[] bytes) {
    var in = new FieldReader("apply state", bytes);
    return new ApplyState(in.readLong(), in.readLong());
  }
}
