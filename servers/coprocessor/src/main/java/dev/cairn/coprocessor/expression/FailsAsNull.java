package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.util.regex.Pattern;
import kvproto.tipb.Expr;

/// Marks an argument whose value is NULL after any error. That matters only to a function that
/// ignores the error.
public record FailsAsNull(Expression argument) implements Expression {
  /// TiDB's code for these returns NULL with the error of an argument. Other functions pass on the
  /// argument's own flag.
  private static final Pattern NULL_WITH_ERROR =
      Pattern.compile(
          "Date|DateDiff|(From|To)Days|ToSeconds|Month(Name)?|DayOf(Month|Week)|Quarter|Year"
              + "|Week(WithoutMode|Day|OfYear)|(Add|Sub)Date(String|Int|Real|Decimal|Datetime|Duration).+"
              + "|MakeDate|LastDay|PeriodAdd|Logical(And|Or)|UnaryNot.*|.*Is(True|False).*|If.*|Regexp.*"
              + "|(Left|Right|Reverse|Substring[23]Args|[LR]pad|Insert|Instr)(UTF8)?|Field.*|Quote|Bin|Elt"
              + "|CastRealAsTime|CastDecimalAs(Json|Duration)|Json(Object|Array|ArrayAppend)Sig");

  /// These return a value with their own error.
  private static final Pattern VALUE_WITH_ERROR =
      Pattern.compile("UUID.+|(From|To)Binary|AbsInt|UnaryMinusInt");

  /// `compiled`, marked if that holds for its source `expr`.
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
