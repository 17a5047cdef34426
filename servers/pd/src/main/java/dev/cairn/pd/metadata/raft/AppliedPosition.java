package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.FieldReader;
import java.nio.ByteBuffer;

/// The index and term of a log entry.
///
/// On disk: `index(8) term(8)`, big-endian.
record AppliedPosition(long index, long term) {
  /// The log of every initial member starts after this position.
  static final AppliedPosition INITIAL = new AppliedPosition(5, 5);

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(term).array();
  }

  static AppliedPosition decode(byte[] bytes) {
    var in = new FieldReader("applied position of PD", bytes);
    return new AppliedPosition(in.readLong(), in.readLong());
  }
}
