package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// Keeps the rows for which all conditions are true. A condition is evaluated only for the rows
/// that passed those before it.
public final class SelectionExecutor implements BatchExecutor {
  private final BatchExecutor input;
  private final List<Expression> conditions;

  /// @param conditions INT expressions
  public SelectionExecutor(BatchExecutor input, List<Expression> conditions) {
    this.input = input;
    this.conditions = List.copyOf(conditions);
  }

  @Override
  public List<SqlType> types() {
    return input.types();
  }

  @Override
  public Output next(int expected) {
    var output = input.next(expected);
    var rows = output.rows();
    for (int i = 0; i < conditions.size() && !rows.isEmpty(); i++) {
      var values = conditions.get(i).evaluate(output.batch(), rows);
      rows.setFiltered(rows, row -> !values.isNull(row) && values.getLong(row) != 0);
    }
    return output;
  }

  @Override
  public void close() {
    input.close();
  }
}
