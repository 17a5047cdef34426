package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.expression.Expression;

/// One item of `ORDER BY`.
public record SortKey(Expression expression, boolean isDescending) {
  ValueOrder order() {
    var ascending = ValueOrder.of(expression.type());
    return isDescending ? (a, i, b, j) -> ascending.compare(b, j, a, i) : ascending;
  }
}
