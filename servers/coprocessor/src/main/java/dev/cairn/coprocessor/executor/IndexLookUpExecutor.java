package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import java.util.function.Consumer;

/// The stage at which a store may replace index entries with the table rows that it has itself.
/// Entries that it does not replace go back to TiDB, which then reads the rows. This executor
/// replaces none, so its own output is empty.
public final class IndexLookUpExecutor implements BatchExecutor {
  private final BatchExecutor index;
  private final List<SqlType> tableTypes;
  private final Consumer<Output> unresolved;

  public IndexLookUpExecutor(
      BatchExecutor index, List<SqlType> tableTypes, Consumer<Output> unresolved) {
    this.index = index;
    this.tableTypes = List.copyOf(tableTypes);
    this.unresolved = unresolved;
  }

  @Override
  public List<SqlType> types() {
    return tableTypes;
  }

  @Override
  public Output next(int expected) {
    var entries = index.next(expected);
    unresolved.accept(entries);
    return Output.empty(entries.isLast());
  }

  @Override
  public void close() {
    index.close();
  }
}
