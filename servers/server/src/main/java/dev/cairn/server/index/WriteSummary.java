package dev.cairn.server.index;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.gc.GarbageIndex.SavedSpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Describes the write records in the SST files up to some number. Files never change, so it stays
/// true whatever is written later, also by a release that does not know it.
///
/// ```
/// summary = version(1) file(8) highest-ts(8) count(4) span{count}
/// span    = length(4) start-key due-ts(8) records(8) writes(8)
/// ```
///
/// Numbers are big-endian. It is a value of the engine, whose checksums cover it.
///
/// @param highestTs an upper bound on the timestamps of those records
/// @param spans where they may include garbage
record WriteSummary(long fileNumber, long highestTs, List<SavedSpan> spans) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;
  private static final int SPAN_BYTES = Integer.BYTES + 3 * Long.BYTES;

  byte[] encode() {
    int size =
        HEADER_BYTES + spans.stream().mapToInt(span -> SPAN_BYTES + span.start().length()).sum();
    var out = ByteBuffer.allocate(size);
    out.put(VERSION).putLong(fileNumber).putLong(highestTs).putInt(spans.size());
    for (var span : spans) {
      out.putInt(span.start().length()).put(span.start().bytes());
      out.putLong(span.dueTs()).putLong(span.records()).putLong(span.writes());
    }
    return out.array();
  }

  /// Throws FILE_CORRUPT if `bytes` is no summary of this version.
  static WriteSummary decode(byte[] bytes) {
    var in = new FieldReader("summary of the write records", bytes);
    if (in.readByte() != VERSION) {
      throw in.corrupt("its version is unknown");
    }
    long fileNumber = in.readLong();
    long highestTs = in.readLong();
    var spans = new ArrayList<SavedSpan>();
    for (int left = in.readCount(SPAN_BYTES); left > 0; left--) {
      var start = Key.of(in.readBytes());
      if (spans.isEmpty() ? !start.isEmpty() : start.compareTo(spans.getLast().start()) <= 0) {
        throw in.corrupt("its spans are out of order");
      }
      spans.add(new SavedSpan(start, in.readLong(), in.readLong(), in.readLong()));
    }
    if (spans.isEmpty() || in.hasRemaining()) {
      throw in.corrupt("the number of its spans is wrong");
    }
    return new WriteSummary(fileNumber, highestTs, spans);
  }
}
