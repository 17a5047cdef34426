package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// Computes one column per expression. Each is evaluated once per row, whether or not it is read,
/// so that errors and warnings do not depend on the later stages.
public final class ProjectionExecutor implements BatchExecutor {
  private final BatchExecutor input;
  private final List<Expression> expressions;
  private final List<SqlType> types;
  private final Column[] columns;

  public ProjectionExecutor(BatchExecutor input, List<Expression> expressions) {
    this.input = input;
    this.expressions = List.copyOf(expressions);
    this.types = expressions.stream().map(Expression::type).toList();
    this.columns = new Column[expressions.size()];
  }

  @Override
  public List<SqlType> types() {
    return types;
  }

  @Override
  public Output next(int expected) {
    var output = input.next(expected);
    if (output.rows().isEmpty()) {
      return Output.empty(output.isLast());
    }
    for (int i = 0; i < columns.length; i++) {
      columns[i] = expressions.get(i).evaluate(output.batch(), output.rows());
    }
    return new Output((offset, _) -> columns[offset], output.rows(), output.isLast());
  }

  @Override
  public void close() {
    input.close();
  }
}
