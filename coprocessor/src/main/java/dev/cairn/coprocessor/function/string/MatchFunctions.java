package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.collation.LikePattern;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import dev.cairn.coprocessor.type.EvalType;
import java.util.Arrays;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The functions that match a value against others or pick one: LIKE, STRCMP, FIELD and ELT. The
/// collation to compare in arrives as that of the result's type.
final class MatchFunctions {
  private MatchFunctions() {}

  /// Whether an argument equals the first one.
  private interface Equality {
    boolean test(Row row, int argument);
  }

  static void register(FunctionTable table) {
    table.add(
        "like",
        ScalarFuncSig.LikeSig,
        call -> call.expect(INT, STRING, STRING, INT).eager(new Like(call)));
    table.add("strcmp", ScalarFuncSig.Strcmp, MatchFunctions::strcmp);
    table.add(
        "field",
        ScalarFuncSig.FieldInt,
        call -> field(call, INT, (row, i) -> row.integer(0) == row.integer(i)));
    table.add(
        "field",
        ScalarFuncSig.FieldReal,
        call -> field(call, REAL, (row, i) -> row.real(0) == row.real(i)));
    table.add("field", ScalarFuncSig.FieldString, MatchFunctions::fieldOfStrings);
    table.add("elt", ScalarFuncSig.Elt, EltExpression::new);
  }

  private static Expression strcmp(Call call) {
    var collation = Collation.of(call.type());
    return call.expect(INT, STRING, STRING)
        .eager(row -> row.setInteger(collation.compare(row.bytes(0), row.bytes(1))));
  }

  private static Expression fieldOfStrings(Call call) {
    var collation = Collation.of(call.type());
    return field(call, STRING, (row, i) -> collation.compare(row.bytes(0), row.bytes(i)) == 0);
  }

  private static Expression field(Call call, EvalType type, Equality equality) {
    return call.expect(INT, 2, Integer.MAX_VALUE, _ -> type)
        .withNulls(row -> row.setInteger(row.isNull(0) ? 0 : firstEqual(row, equality)));
  }

  private static int firstEqual(Row row, Equality equality) {
    for (int i = 1; i < row.count(); i++) {
      if (!row.isNull(i) && equality.test(row, i)) {
        return i;
      }
    }
    return 0;
  }

  /// Keeps the last pattern, which is usually that of the next row too.
  private static final class Like implements RowFunction {
    private final Collation collation;
    private final EvalContext context;
    private @Nullable LikePattern pattern;
    private byte[] source = {};
    private int escape;

    Like(Call call) {
      this.collation = Collation.of(call.type());
      this.context = call.context();
    }

    @Override
    public void apply(Row row) {
      int rowEscape = (int) row.integer(2) & 0xFF;
      if (pattern == null || escape != rowEscape || !Arrays.equals(source, row.bytes(1))) {
        source = row.bytes(1);
        escape = rowEscape;
        pattern = new LikePattern(source, escape, collation);
      }
      row.setBoolean(pattern.matches(row.bytes(0), context));
    }
  }
}
