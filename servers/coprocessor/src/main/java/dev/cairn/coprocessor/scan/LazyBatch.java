package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.Printable;
import dev.cairn.coprocessor.codec.PairDecoder;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import java.util.Arrays;

/// A batch that decodes a value when it is first asked for.
final class LazyBatch implements Batch {
  private final PairDecoder decoder;
  private final Column[] columns;

  /// For each column and row, the number of the batch for which it was last decoded.
  private final int[][] decodedIn;

  private Pairs pairs = new Pairs();
  private int batchNumber;
  private long bytesSinceRenewal;

  LazyBatch(PairDecoder decoder) {
    this.decoder = decoder;
    this.columns = new Column[decoder.types().size()];
    this.decodedIn = new int[columns.length][0];
    Arrays.setAll(columns, offset -> new Column(decoder.types().get(offset).evalType()));
  }

  void reset(Pairs next) {
    pairs = next;
    batchNumber++;
    decoder.reset();
    // A string stays in a column until its row is decoded again, which may be never.
    bytesSinceRenewal += next.bytes();
    if (bytesSinceRenewal > 4L * RangeScanner.BATCH_BYTES_MAX) {
      Arrays.setAll(columns, offset -> new Column(columns[offset].type()));
      bytesSinceRenewal = 0;
    }
  }

  @Override
  public Column column(int offset, Rows rows) {
    var column = columns[offset];
    column.ensureCapacity(pairs.size());
    if (decodedIn[offset].length < pairs.size()) {
      decodedIn[offset] = new int[pairs.size()];
    }
    var decoded = decodedIn[offset];
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (decoded[row] != batchNumber) {
        decode(row, offset, column);
        decoded[row] = batchNumber;
      }
    }
    return column;
  }

  private void decode(int row, int offset, Column column) {
    try {
      decoder.decode(pairs, row, offset, column);
    } catch (RequestException e) {
      throw e.in(place(row, offset));
    } catch (SqlException e) {
      throw RequestException.undecodable(String.valueOf(e.getMessage()), e).in(place(row, offset));
    }
  }

  private String place(int row, int offset) {
    return "column " + offset + " of the scan, at key " + Printable.marked(pairs.key(row));
  }
}
