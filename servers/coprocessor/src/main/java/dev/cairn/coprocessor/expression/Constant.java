package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.util.function.Consumer;

/// One value for all rows.
public final class Constant implements Expression {
  private final SqlType type;
  private final Column column;
  private int filled = 1;

  /// @param setter sets row 0 of the column that it is given
  public Constant(SqlType type, Consumer<Column> setter) {
    this.type = type;
    this.column = new Column(type.evalType());
    column.ensureCapacity(1);
    setter.accept(column);
  }

  public static Constant ofNull(SqlType type) {
    return new Constant(type, column -> column.setNull(0));
  }

  /// The column whose row 0 is the value.
  public Column value() {
    return column;
  }

  @Override
  public SqlType type() {
    return type;
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    column.ensureCapacity(rows.end());
    for (; filled < rows.end(); filled++) {
      column.copy(filled, column, 0);
    }
    return column;
  }

  @Override
  public boolean isConstant() {
    return true;
  }
}
