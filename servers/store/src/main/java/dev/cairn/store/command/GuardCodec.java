package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadSet;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.WriteCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes the read set and the receipts of a guarded write, in the notation of [WriteCodec].
///
/// ```
/// guard   = count(4) range{count} bytes count(4) receipt{count}   the bytes are the digest
/// range   = bytes bytes                                           client keys: start, end
/// receipt = bytes bytes                                           key, value
/// ```
final class GuardCodec {
  private static final int PAIR_BYTES_MIN = 2 * Integer.BYTES;

  private GuardCodec() {}

  static int size(WriteCommand.Guarded write) {
    int size = 3 * Integer.BYTES + write.reads().digest().length;
    for (var range : write.reads().ranges()) {
      size += PAIR_BYTES_MIN + range.start().length() + range.end().length();
    }
    for (var receipt : write.receipts()) {
      size += PAIR_BYTES_MIN + receipt.key().length() + receipt.value().length;
    }
    return size;
  }

  static void put(ByteBuffer buffer, WriteCommand.Guarded write) {
    buffer.putInt(write.reads().ranges().size());
    for (var range : write.reads().ranges()) {
      WriteCodec.putBytes(buffer, range.start().bytes());
      WriteCodec.putBytes(buffer, range.end().bytes());
    }
    WriteCodec.putBytes(buffer, write.reads().digest());
    buffer.putInt(write.receipts().size());
    for (var receipt : write.receipts()) {
      WriteCodec.putBytes(buffer, receipt.key().bytes());
      WriteCodec.putBytes(buffer, receipt.value());
    }
  }

  static ReadSet readReadSet(FieldReader in, RawFormat format, long nowSeconds) {
    var ranges = new ArrayList<KeyRange>();
    for (int left = in.readCount(PAIR_BYTES_MIN); left > 0; left--) {
      var start = Key.of(in.readBytes());
      ranges.add(in.parse(in.readBytes(), end -> new KeyRange(start, Key.of(end))));
    }
    return new ReadSet(ranges, format, nowSeconds, in.readBytes());
  }

  static List<Receipt> readReceipts(FieldReader in) {
    var receipts = new ArrayList<Receipt>();
    for (int left = in.readCount(PAIR_BYTES_MIN); left > 0; left--) {
      receipts.add(new Receipt(Key.of(in.readBytes()), in.readBytes()));
    }
    return receipts;
  }
}
