package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import kvproto.tipb.ScalarFuncSig;

/// A date argument in TiDB's row code, where an invalid time anywhere inside it counts as an
/// invalid date: the argument is NULL if the statement tolerates that.
public final class DateArgument implements Expression {
  private final Expression argument;
  private final EvalContext context;
  private final Column result = new Column(EvalType.DATETIME);
  private final Rows single = new Rows();

  private DateArgument(Expression argument, EvalContext context) {
    this.argument = argument;
    this.context = context;
  }

  /// `argument` as the row code of `function` evaluates it.
  public static Expression of(ScalarFuncSig function, Expression argument, EvalContext context) {
    boolean tolerates =
        switch (function) {
          case Date, DateDiff, DateFormatSig, TimestampDiff, Year, Month, MonthName -> true;
          case DayOfMonth, DayOfWeek, DayOfYear, WeekWithMode, WeekWithoutMode, WeekOfYear -> true;
          default -> false;
        };
    return tolerates && argument.type().evalType() == EvalType.DATETIME
        ? new DateArgument(argument, context)
        : argument;
  }

  @Override
  public SqlType type() {
    return argument.type();
  }

  @Override
  public boolean isConstant() {
    return argument.isConstant();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.ensureCapacity(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      single.clear();
      single.add(row);
      try {
        result.copy(row, argument.evaluate(batch, single), row);
      } catch (SqlException e) {
        TimeErrors.report(e, context);
        result.setNull(row);
      }
    }
    return result;
  }
}
