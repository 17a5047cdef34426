package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.util.regex.Pattern;
import kvproto.tipb.Expr;

/// Marks an argument for which TiDB returns NULL whenever its evaluation fails. Other arguments can
/// fail with a value that is not NULL. The difference matters only to a function that ignores the
/// errors of its argument.
public record FailsAsNull(Expression argument) implements Expression {
  /// In TiDB, these functions return NULL if an argument fails. Other functions return NULL only if
  /// the failed argument did.
  private static final Pattern NULL_WITH_ERROR =
      Pattern.compile(
          "Date|DateDiff|(From|To)Days|ToSeconds|Month(Name)?|DayOf(Month|Week)|Quarter|Year"
              + "|Week(WithoutMode|Day|OfYear)|(Add|Sub)Date(String|Int|Real|Decimal|Datetime|Duration).+"
              + "|MakeDate|LastDay|PeriodAdd|Logical(And|Or)|UnaryNot.*|.*Is(True|False).*|If.*|Regexp.*"
              + "|(Left|Right|Reverse|Substring[23]Args|[LR]pad|Insert|Instr)(UTF8)?|Field.*|Quote|Bin|Elt"
              + "|CastRealAsTime|CastDecimalAs(Json|Duration)|Json(Object|Array|ArrayAppend)Sig");

  /// In TiDB, these functions return a value that is not NULL if they fail themselves.
  private static final Pattern VALUE_WITH_ERROR =
      Pattern.compile("UUID.+|(From|To)Binary|AbsInt|UnaryMinusInt");

  /// Wraps `compiled`, the compiled form of `expr`, if every failure of `expr` gives NULL.
  /// Otherwise returns it unchanged.
  public static Expression mark(Expression compiled, Expr expr) {
    return mayFailWithValue(expr) ? compiled : new FailsAsNull(compiled);
  }

  private static boolean mayFailWithValue(Expr expr) {
    var name = expr.getSig().name();
    if (NULL_WITH_ERROR.matcher(name).matches()) {
      return false;
    }
    for (var child : expr.getChildrenList()) {
      if (mayFailWithValue(child)) {
        return true;
      }
    }
    return VALUE_WITH_ERROR.matcher(name).matches();
  }

  @Override
  public SqlType type() {
    return argument.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    return argument.evaluate(batch, rows);
  }
}
