package dev.cairn.coprocessor.expression;

import com.google.common.base.Suppliers;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.util.function.Supplier;

/// An argument that its function evaluates again, row by row, if the batch raises an error.
///
/// @param rowByRow the same expression as TiDB evaluates it without its vectorized code; compiled
///   on first use
public record RetriedArgument(Expression vectorized, Supplier<Expression> rowByRow)
    implements Expression {
  // An application may bring Guava's Android variant, whose Supplier does not extend the JDK's.
  @SuppressWarnings("UnnecessaryMethodReference")
  public RetriedArgument {
    rowByRow = Suppliers.memoize(rowByRow::get)::get;
  }

  @Override
  public SqlType type() {
    return vectorized.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    return vectorized.evaluate(batch, rows);
  }
}
