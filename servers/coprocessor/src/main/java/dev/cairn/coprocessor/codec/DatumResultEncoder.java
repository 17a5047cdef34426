package dev.cairn.coprocessor.codec;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.time.ZoneId;
import java.util.List;
import kvproto.tipb.Chunk;

/// TiDB's default result format: the datums of each row in turn.
final class DatumResultEncoder implements ResultEncoder {
  private final List<SqlType> types;
  private final ZoneId zone;
  private final DatumWriter writer = new DatumWriter();

  DatumResultEncoder(List<SqlType> types, ZoneId zone) {
    this.types = List.copyOf(types);
    this.zone = zone;
  }

  @Override
  public Chunk encode(List<Column> columns, Rows rows) {
    writer.clear();
    for (int i = 0; i < rows.size(); i++) {
      for (int offset = 0; offset < types.size(); offset++) {
        writer.writeValue(types.get(offset), zone, columns.get(offset), rows.get(i));
      }
    }
    return Chunk.newBuilder()
        .setRowsData(ByteString.copyFrom(writer.buffer(), 0, writer.size()))
        .build();
  }
}
