package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.collation.LikePattern;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.Reservation;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import java.util.Arrays;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The functions that match a value against others or pick one: LIKE, STRCMP, FIELD and ELT. The
/// collation to compare in arrives as that of the result's type.
final class MatchFunctions {
  private MatchFunctions() {}

  static void register(FunctionTable table) {
    table.add(
        ScalarFuncSig.LikeSig, call -> call.expect(INT, STRING, STRING, INT).eager(new Like(call)));
    table.add(ScalarFuncSig.Strcmp, MatchFunctions::strcmp);
    table.add(
        ScalarFuncSig.FieldInt,
        call -> new FieldExpression(call, INT, (a, b, row) -> a.getLong(row) == b.getLong(row)));
    table.add(
        ScalarFuncSig.FieldReal,
        call ->
            new FieldExpression(call, REAL, (a, b, row) -> a.getDouble(row) == b.getDouble(row)));
    table.add(ScalarFuncSig.FieldString, MatchFunctions::fieldOfStrings);
    table.add(ScalarFuncSig.Elt, EltExpression::new);
  }

  private static Expression strcmp(Call call) {
    var collation = Collation.of(call.type());
    return call.expect(INT, STRING, STRING)
        .eager(row -> row.setInteger(collation.compare(row.bytes(0), row.bytes(1))));
  }

  private static Expression fieldOfStrings(Call call) {
    var collation = Collation.of(call.type());
    return new FieldExpression(
        call, STRING, (a, b, row) -> collation.compare(a.getBytes(row), b.getBytes(row)) == 0);
  }

  /// Keeps the last pattern, which is usually that of the next row too.
  private static final class Like implements RowFunction {
    private final Collation collation;
    private final EvalContext context;
    private final Reservation reserved;
    private @Nullable LikePattern pattern;
    private byte[] source = {};
    private int escape;

    Like(Call call) {
      this.collation = Collation.of(call.type());
      this.context = call.context();
      this.reserved = new Reservation(context.memory());
    }

    @Override
    public void apply(Row row) {
      int rowEscape = (int) row.integer(2) & 0xFF;
      if (pattern == null || escape != rowEscape || !Arrays.equals(source, row.bytes(1))) {
        source = row.bytes(1);
        escape = rowEscape;
        reserved.ensure(2L * Integer.BYTES * source.length);
        pattern = new LikePattern(source, escape, collation);
      }
      row.setBoolean(pattern.matches(row.bytes(0), context));
    }
  }
}
