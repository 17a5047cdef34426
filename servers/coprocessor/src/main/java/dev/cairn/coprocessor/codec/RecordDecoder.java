package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.tipb.ColumnInfo;
import org.jspecify.annotations.Nullable;

/// Reads the columns of a table's rows from their keys and from values in either row format.
public final class RecordDecoder implements PairDecoder {
  private final List<SqlType> types;
  private final Field[] fields;
  private final ZoneId zone;
  private final RowV2 rowV2 = new RowV2();

  /// Format 1 has no directory, so each row is walked once for all of its columns.
  private final Map<Integer, RowV1> rowsV1 = new HashMap<>();

  private enum Source {
    VALUE,
    INTEGER_HANDLE,
    CLUSTERED_HANDLE,
    TABLE_ID,
    COMMIT_TS
  }

  /// @param keyPosition the position in a clustered primary key, or -1
  /// @param absent in its first row, the value for rows that lack the column; null if none may
  private record Field(
      long id, SqlType type, Source source, int keyPosition, @Nullable Column absent) {}

  /// @param primaryIds the columns of the primary key if it is clustered and not one integer
  /// @param prefixIds those of them of which the key holds only a prefix
  public RecordDecoder(
      List<ColumnInfo> columns, List<Long> primaryIds, List<Long> prefixIds, ZoneId zone) {
    this.types = columns.stream().map(SqlType::of).toList();
    this.zone = zone;
    this.fields = new Field[columns.size()];
    for (int i = 0; i < fields.length; i++) {
      var column = columns.get(i);
      var type = types.get(i);
      long id = column.getColumnId();
      int keyPosition = primaryIds.indexOf(id);
      boolean isInKey =
          keyPosition >= 0
              && !prefixIds.contains(id)
              && Restoration.of(type) == Restoration.NOTHING;
      var source = isInKey ? Source.CLUSTERED_HANDLE : source(column);
      fields[i] = new Field(id, type, source, keyPosition, absentValue(column, type, zone));
    }
  }

  private static Source source(ColumnInfo column) {
    Source source;
    if (column.getColumnId() == SpecialColumns.PHYSICAL_TABLE_ID) {
      source = Source.TABLE_ID;
    } else if (column.getColumnId() == SpecialColumns.COMMIT_TS) {
      source = Source.COMMIT_TS;
    } else if (SpecialColumns.isIntegerHandle(column)) {
      source = Source.INTEGER_HANDLE;
    } else {
      return Source.VALUE;
    }
    SpecialColumns.requireInteger(column);
    return source;
  }

  /// Rows written before a column was added have its default value.
  private static @Nullable Column absentValue(ColumnInfo info, SqlType type, ZoneId zone) {
    boolean hasDefault = !info.getDefaultVal().isEmpty();
    if (!hasDefault && type.has(SqlType.NOT_NULL_FLAG) && info.getColumnId() > 0) {
      return null;
    }
    var column = new Column(type.evalType());
    column.ensureCapacity(1);
    column.setNull(0);
    if (hasDefault) {
      try {
        new DatumReader(info.getDefaultVal().toByteArray()).read(type, zone, column, 0);
      } catch (RequestException e) {
        throw e.in("the default value of column " + info.getColumnId());
      }
    }
    return column;
  }

  @Override
  public List<SqlType> types() {
    return types;
  }

  @Override
  public boolean needsValues() {
    return Arrays.stream(fields).anyMatch(field -> field.source == Source.VALUE);
  }

  @Override
  public boolean needsCommitTs() {
    return Arrays.stream(fields).anyMatch(field -> field.source == Source.COMMIT_TS);
  }

  @Override
  public void decode(Pairs pairs, int row, int offset, Column column) {
    var field = fields[offset];
    switch (field.source) {
      case VALUE -> decodeValue(pairs, field, column, row);
      case INTEGER_HANDLE -> column.setLong(row, TableKeys.integerHandle(pairs.key(row)));
      case CLUSTERED_HANDLE -> {
        var handle = TableKeys.clusteredHandle(pairs.key(row));
        handle.skip(field.keyPosition);
        handle.read(field.type, zone, column, row);
      }
      case TABLE_ID -> column.setLong(row, TableKeys.tableId(pairs.key(row)));
      case COMMIT_TS -> column.setLong(row, pairs.commitTs(row));
    }
  }

  @Override
  public void reset() {
    rowsV1.clear();
  }

  private void decodeValue(Pairs pairs, Field field, Column column, int row) {
    boolean isPresent;
    if (pairs.wrapRow(row, rowV2)) {
      isPresent = rowV2.read(field.id, field.type, zone, column, row);
    } else {
      var rowV1 = rowsV1.computeIfAbsent(row, _ -> new RowV1(pairs.value(row)));
      isPresent = rowV1.read(field.id, field.type, zone, column, row);
    }
    if (!isPresent) {
      if (field.absent == null) {
        throw RequestException.undecodable("the row lacks the NOT NULL column with id " + field.id);
      }
      column.copy(row, field.absent, 0);
    }
  }
}
