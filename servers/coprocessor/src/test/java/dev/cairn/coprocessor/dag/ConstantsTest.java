package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DECIMAL;
import static dev.cairn.coprocessor.dag.Plans.DOUBLE;
import static dev.cairn.coprocessor.dag.Plans.SIZE;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.UNSIGNED;
import static dev.cairn.coprocessor.dag.Plans.aggregate;
import static dev.cairn.coprocessor.dag.Plans.call;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.constant;
import static dev.cairn.coprocessor.dag.Plans.hashAggregation;
import static dev.cairn.coprocessor.dag.Plans.limit;
import static dev.cairn.coprocessor.dag.Plans.projection;
import static dev.cairn.coprocessor.dag.Plans.type;
import static dev.cairn.coprocessor.dag.Plans.word;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ExprType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class ConstantsTest {
  private final Table table = new Table(BIGINT).add("5", "7", "NULL");

  private String value(ExprType kind, SqlType type, byte[] encoded) {
    return table.query(projection(constant(kind, type, encoded))).returning(type).rows().getLast();
  }

  @Test
  void eachKindOfConstantIsDecoded() {
    long positiveDouble = Double.doubleToLongBits(0.1) | Long.MIN_VALUE;
    var bits = SqlType.of(TypeCode.BIT).withSize(16, 0);
    var time = SqlType.of(TypeCode.TIME).withSize(10, 0);
    assertThat(value(ExprType.Null, DECIMAL, new byte[0])).isEqualTo("NULL");
    assertThat(value(ExprType.Int64, BIGINT, word(Long.MAX_VALUE))).isEqualTo("-1");
    assertThat(value(ExprType.Uint64, UNSIGNED, word(-1))).isEqualTo("18446744073709551615");
    assertThat(value(ExprType.Float64, DOUBLE, word(positiveDouble))).isEqualTo("0.1");
    assertThat(value(ExprType.Float32, DOUBLE, word(positiveDouble)))
        .isEqualTo("0.10000000149011612");
    assertThat(value(ExprType.String, TEXT, new byte[] {'h', 'i'})).isEqualTo("hi");
    assertThat(value(ExprType.String, DOUBLE, new byte[] {'4', '2'})).isEqualTo("42.0");
    assertThat(value(ExprType.MysqlBit, bits, new byte[] {1, 2})).isEqualTo("258");
    assertThat(value(ExprType.MysqlEnum, SIZE, word(2))).isEqualTo("2");
    assertThat(value(ExprType.MysqlDecimal, DECIMAL, new byte[] {3, 2, (byte) 0x81, 50}))
        .isEqualTo("1.50");
    assertThat(value(ExprType.MysqlDuration, time, word(1_000_000_000 ^ Long.MIN_VALUE)))
        .isEqualTo("1000000000");
  }

  @Test
  void aTimestampIsSentInUtcAndComputedInTheSessionsZone() {
    long day = (2020L * 13 + 1) << 5 | 2;
    var noon =
        constant(
            ExprType.MysqlTime, SqlType.of(TypeCode.TIMESTAMP), word((day << 17 | 12 << 12) << 24));
    var number = aggregate(ExprType.Sum, DOUBLE, noon);
    var rows =
        table
            .query(limit(1), hashAggregation(List.of(), number))
            .with(plan -> plan.setTimeZoneOffset(3600))
            .returning(DOUBLE)
            .rows();
    assertThat(rows).containsExactly(Double.toString(20200102130000.0));
  }

  @Test
  void aValueListSuppliesSeveralArguments() {
    var members = new DatumWriter();
    members.writeVarint(6, false);
    members.writeVarint(7, false);
    assertThat(in(members.toByteArray())).containsExactly("0", "1", "NULL");
    assertThat(in(new byte[0])).containsExactly("0", "0", "0");
  }

  private List<String> in(byte[] members) {
    var test = call(ScalarFuncSig.InInt, column(1), constant(ExprType.ValueList, BIGINT, members));
    return table.query(projection(test)).returning(BIGINT).rows();
  }
}
