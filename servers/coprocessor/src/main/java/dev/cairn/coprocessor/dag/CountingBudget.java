package dev.cairn.coprocessor.dag;

import dev.cairn.coprocessor.context.MemoryBudget;

/// Counts the memory that a request holds.
final class CountingBudget implements MemoryBudget {
  private final MemoryBudget budget;
  private long held;

  CountingBudget(MemoryBudget budget) {
    this.budget = budget;
  }

  long held() {
    return held;
  }

  @Override
  public void reserve(long bytes) {
    budget.reserve(bytes);
    held += bytes;
  }

  @Override
  public void release(long bytes) {
    budget.release(bytes);
    held -= bytes;
  }
}
