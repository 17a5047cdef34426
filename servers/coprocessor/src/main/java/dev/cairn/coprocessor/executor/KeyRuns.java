package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Expression;
import java.util.List;

/// Finds where a key changes in rows that arrive with equal keys next to each other.
public final class KeyRuns {
  private final List<Expression> keys;
  private final ValueOrder[] orders;
  private final Column[] current;
  private final Column[] previous;
  private boolean started;

  public KeyRuns(List<Expression> keys) {
    this.keys = List.copyOf(keys);
    orders = new ValueOrder[keys.size()];
    current = new Column[keys.size()];
    previous = new Column[keys.size()];
    for (int i = 0; i < orders.length; i++) {
      var type = keys.get(i).type();
      orders[i] = ValueOrder.of(type);
      previous[i] = new Column(type.evalType());
      previous[i].ensureCapacity(1);
    }
  }

  /// Computes the keys of a batch.
  public void load(Batch batch, Rows rows) {
    for (int i = 0; i < current.length; i++) {
      current[i] = keys.get(i).evaluate(batch, rows);
    }
  }

  /// The keys of the loaded batch. The array must not be changed.
  public Column[] keys() {
    return current;
  }

  /// Moves to `row` of the loaded batch, and returns whether it is the first row of a run.
  public boolean advance(int row) {
    if (started && matchesPrevious(row)) {
      return false;
    }
    started = true;
    for (int i = 0; i < current.length; i++) {
      previous[i].copy(0, current[i], row);
    }
    return true;
  }

  private boolean matchesPrevious(int row) {
    for (int i = 0; i < current.length; i++) {
      if (orders[i].compare(previous[i], 0, current[i], row) != 0) {
        return false;
      }
    }
    return true;
  }
}
