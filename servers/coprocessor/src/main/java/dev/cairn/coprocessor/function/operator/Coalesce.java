package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.LenientArgument;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import java.util.Set;

/// COALESCE and IFNULL. Each argument is evaluated only for the rows that are still NULL.
final class Coalesce implements Expression {
  /// The codes for an invalid or forbidden path, too deep a document and a NULL member name.
  private static final Set<Integer> JSON_ERRORS_AS_NULL = Set.of(3143, 3149, 3153, 3157, 3158);

  private final Call call;
  private final Column result;
  private final Rows open = new Rows();

  private Coalesce(Call call) {
    this.call = call;
    this.result = new Column(call.type().evalType());
  }

  static void register(FunctionTable table) {
    for (var type : EvalType.values()) {
      table.add(Signatures.of("IfNull", type), call -> ifNull(call.expect(type, type, type)));
      table.add(
          Signatures.of("Coalesce", type),
          call -> coalesce(call.expect(type, 1, Integer.MAX_VALUE, _ -> type)));
    }
  }

  /// TiDB's row code for JSON takes a first argument with one of [#JSON_ERRORS_AS_NULL] for NULL.
  private static Expression ifNull(Call call) {
    if (!call.rowByRow() || call.type().evalType() != EvalType.JSON) {
      return new Coalesce(call);
    }
    return new Coalesce(
        LenientArgument.wrap(
            call,
            (error, _, _) -> {
              if (!JSON_ERRORS_AS_NULL.contains(error.code())) {
                throw error;
              }
            }));
  }

  /// Unlike IFNULL, COALESCE gives a DATETIME the fractional digits of its result type.
  private static Expression coalesce(Call call) {
    var first = new Coalesce(call);
    if (call.type().evalType() != EvalType.DATETIME) {
      return first;
    }
    int fsp = Math.clamp(call.type().decimals(), 0, DateTime.FSP_MAX);
    return call.withArguments(List.of(first))
        .strict(row -> row.setDateTime(row.dateTime(0).withFsp(fsp)));
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.reset(rows.end());
    var remaining = rows;
    for (int i = 0; i < call.arguments().size() && !remaining.isEmpty(); i++) {
      var values = call.argument(i).evaluate(batch, remaining);
      for (int j = 0; j < remaining.size(); j++) {
        result.copy(remaining.get(j), values, remaining.get(j));
      }
      open.setFiltered(remaining, result::isNull);
      remaining = open;
    }
    return result;
  }
}
