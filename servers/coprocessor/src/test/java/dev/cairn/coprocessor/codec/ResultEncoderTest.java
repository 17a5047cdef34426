package dev.cairn.coprocessor.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.scan.StoredPairs;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import kvproto.tipb.EncodeType;
import org.junit.jupiter.api.Test;

class ResultEncoderTest {
  private static final SqlType INT = SqlType.of(TypeCode.LONGLONG);
  private static final SqlType TEXT = SqlType.of(TypeCode.VARCHAR);

  @Test
  void aChunkHasOnlyTheSelectedRowsAndABitmapOnlyForNulls() {
    var numbers = column(INT, "0802 0804 00 0801");
    var strings = column(TEXT, "020261 020262 0200 02046364");
    assertThat(encode(EncodeType.TypeChunk, List.of(INT, TEXT), List.of(numbers, strings), 0, 2, 3))
        .isEqualTo(
            StoredPairs.hex(
                "03000000 01000000 05 0100000000000000 0000000000000000 ffffffffffffffff"
                    + "03000000 00000000"
                    + "0000000000000000 0100000000000000 0100000000000000 0300000000000000 616364"));
  }

  @Test
  void aChunkHasFloatsInFourBytesAndEnumsWithTheirText() {
    var real = SqlType.of(TypeCode.FLOAT);
    var choice = new SqlType(TypeCode.ENUM, 0, -1, -1, -46, List.of("a", "b"));
    var columns = List.of(column(real, "05 bff8000000000000"), column(choice, "0902"));
    assertThat(encode(EncodeType.TypeChunk, List.of(real, choice), columns, 0))
        .isEqualTo(
            StoredPairs.hex(
                "01000000 00000000 0000c03f"
                    + "01000000 00000000 0000000000000000 0900000000000000 0200000000000000 62"));
  }

  @Test
  void theDefaultFormatHasTheDatumsOfEachRowInTurn() {
    var unsigned = INT.withFlags(SqlType.UNSIGNED_FLAG);
    var columns = List.of(column(unsigned, "04ffffffffffffffff 00"), column(TEXT, "00 020261"));
    assertThat(encode(EncodeType.TypeDefault, List.of(unsigned, TEXT), columns, 0, 1))
        .isEqualTo(StoredPairs.hex("09ffffffffffffffffff01 00 00 020261"));
  }

  @Test
  void theDefaultFormatPadsADecimalToItsDeclaredScaleAndCutsNothingOff() {
    var type = new SqlType(TypeCode.DECIMAL, 0, 10, 2, -63, List.of());
    var fiveAndAnEighth = List.of(column(SqlType.of(TypeCode.DECIMAL), "06 0100 85  06 0303 807d"));
    assertThat(encode(EncodeType.TypeDefault, List.of(type), fiveAndAnEighth, 0, 1))
        .isEqualTo(StoredPairs.hex("06 0302 8500  06 0303 807d"));
  }

  private static Column column(SqlType type, String datums) {
    var column = new Column(type.evalType());
    var reader = new DatumReader(StoredPairs.hex(datums));
    for (int row = 0; reader.hasRemaining(); row++) {
      column.ensureCapacity(row + 1);
      reader.read(type, ZoneOffset.UTC, column, row);
    }
    return column;
  }

  private static byte[] encode(
      EncodeType format, List<SqlType> types, List<Column> columns, int... selected) {
    var rows = new Rows();
    Arrays.stream(selected).forEach(rows::add);
    var encoder = ResultEncoder.of(format, types, TestContexts.select());
    return encoder.encode(columns, rows).getRowsData().toByteArray();
  }
}
