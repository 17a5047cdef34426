package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import kvproto.tipb.ColumnInfo;

/// Reads the columns of index entries: the indexed columns, then the handle if it was asked for,
/// then the physical table id if it was asked for. See [TableKeys] and [IndexValue] for the
/// layouts.
public final class IndexDecoder implements PairDecoder {
  /// No VARCHAR is longer.
  private static final int TRAILING_SPACES_MAX = 65_535;

  private final List<SqlType> types;
  private final long[] ids;
  private final Restoration[] restorations;
  private final ZoneId zone;
  private final boolean isClustered;
  private final int indexedEnd;
  private final int handleEnd;
  private final RowV2 restored = new RowV2();

  /// @param clusteredColumns how many of the columns form a clustered handle; 0 if none do
  public IndexDecoder(List<ColumnInfo> columns, int clusteredColumns, ZoneId zone) {
    this.types = columns.stream().map(SqlType::of).toList();
    this.ids = columns.stream().mapToLong(ColumnInfo::getColumnId).toArray();
    this.restorations = types.stream().map(Restoration::of).toArray(Restoration[]::new);
    this.zone = zone;
    this.isClustered = clusteredColumns > 0;
    int end = columns.size();
    if (end > 0 && ids[end - 1] == SpecialColumns.PHYSICAL_TABLE_ID) {
      SpecialColumns.requireInteger(columns.get(--end));
    }
    this.handleEnd = end;
    if (!isClustered && end > 0 && SpecialColumns.isIntegerHandle(columns.get(end - 1))) {
      SpecialColumns.requireInteger(columns.get(--end));
    }
    this.indexedEnd = end - clusteredColumns;
    if (indexedEnd < 0) {
      throw RequestException.malformed("an index scan has fewer columns than its primary key");
    }
  }

  @Override
  public List<SqlType> types() {
    return types;
  }

  @Override
  public boolean needsValues() {
    return indexedEnd < types.size()
        || Arrays.stream(restorations).anyMatch(restoration -> restoration != Restoration.NOTHING);
  }

  /// Whether `key` is the whole key of an entry, if the index is unique: it has a value other than
  /// NULL for each indexed column, and nothing else.
  public boolean isUniqueKey(byte[] key) {
    try {
      var datums = TableKeys.indexColumns(key);
      for (int i = 0; i < indexedEnd; i++) {
        if (datums.accept(DatumFlag.NULL)) {
          return false;
        }
        datums.skip();
      }
      return !datums.hasRemaining();
    } catch (RequestException _) {
      // The bound of a range or a Region need not be a valid key.
      return false;
    }
  }

  @Override
  public void decode(Pairs pairs, int row, int offset, Column column) {
    var key = TableKeys.indexColumns(pairs.key(row));
    key.skip(Math.min(offset, indexedEnd));
    if (offset < indexedEnd) {
      read(key, pairs.value(row), offset, column, row);
    } else if (offset < handleEnd) {
      decodeHandle(key, pairs.value(row), offset, column, row);
    } else {
      column.setLong(row, physicalTableId(pairs.key(row), key, new IndexValue(pairs.value(row))));
    }
  }

  /// The handle is in the key unless the entry is unique, which an entry with a NULL never is.
  private void decodeHandle(DatumReader suffix, byte[] value, int offset, Column column, int row) {
    if (suffix.accept(IndexValue.PARTITION_FLAG)) {
      suffix.advance(Long.BYTES);
    }
    if (isClustered) {
      var handle = suffix.hasRemaining() ? suffix : new IndexValue(value).clusteredHandle();
      handle.skip(offset - indexedEnd);
      read(handle, value, offset, column, row);
    } else {
      column.setLong(
          row,
          suffix.hasRemaining() ? suffix.readInteger() : new IndexValue(value).integerHandle());
    }
  }

  private static long physicalTableId(byte[] key, DatumReader suffix, IndexValue value) {
    if (value.hasPartition()) {
      return value.partition();
    }
    return suffix.accept(IndexValue.PARTITION_FLAG)
        ? suffix.readComparableInt()
        : TableKeys.tableId(key);
  }

  private void read(DatumReader datum, byte[] value, int offset, Column column, int row) {
    datum.read(types.get(offset), zone, column, row);
    if (restorations[offset] != Restoration.NOTHING && !column.isNull(row)) {
      restore(new IndexValue(value), offset, column, row);
    }
  }

  private void restore(IndexValue value, int offset, Column column, int row) {
    // Only the layout for clustered tables has restored data for the handle.
    if ((offset >= indexedEnd && !value.isClusteredLayout()) || !value.wrapRestored(restored)) {
      return;
    }
    if (value.isClusteredLayout() && restorations[offset] == Restoration.TRAILING_SPACES) {
      column.setBytes(row, padded(column.getBytes(row), restored.unsignedOrZero(ids[offset])));
    } else if (!restored.read(ids[offset], types.get(offset), zone, column, row)) {
      throw RequestException.undecodable("the index value lacks the column with id " + ids[offset]);
    }
  }

  private static byte[] padded(byte[] text, long spaces) {
    if (spaces == 0) {
      return text;
    }
    if (spaces < 0 || spaces > TRAILING_SPACES_MAX) {
      throw RequestException.undecodable("a string has " + spaces + " trailing spaces");
    }
    var padded = Arrays.copyOf(text, text.length + (int) spaces);
    Arrays.fill(padded, text.length, padded.length, (byte) ' ');
    return padded;
  }
}
