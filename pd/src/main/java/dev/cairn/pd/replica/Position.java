package dev.cairn.pd.replica;

import java.nio.ByteBuffer;

/// The index and term of a log entry.
///
/// On disk: `index(8) term(8)`, big-endian.
record Position(long index, long term) {
  /// The log of every initial member starts after this position.
  static final Position INITIAL = new Position(5, 5);

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(term).array();
  }

  static Position decode(byte[] bytes) {
    var buffer = ByteBuffer.wrap(bytes);
    return new Position(buffer.getLong(), buffer.getLong());
  }
}
