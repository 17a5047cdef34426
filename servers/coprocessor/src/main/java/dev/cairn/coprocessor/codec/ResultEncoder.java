package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import kvproto.tipb.Chunk;
import kvproto.tipb.EncodeType;

/// Encodes the rows of a response in the format that TiDB asked for.
public interface ResultEncoder {
  static ResultEncoder of(EncodeType format, List<SqlType> types, EvalContext context) {
    return switch (format) {
      case TypeDefault -> new DatumResultEncoder(types, context.zone());
      case TypeChunk -> new ChunkResultEncoder(types);
      default -> throw RequestException.unsupported("result encoding " + format);
    };
  }

  /// Encodes `rows` of the columns, of which there is one for each type. The caller accounts for
  /// the memory of the result.
  Chunk encode(List<Column> columns, Rows rows);
}
