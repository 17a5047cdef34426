package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import java.util.Arrays;
import java.util.List;

/// The sort keys of the first rows in an order, each in a numbered slot. Of rows with equal keys,
/// the earlier comes first.
///
/// `slots` holds the sorted slots of the finished partitions, followed by a binary heap of the
/// current partition, whose root is the row that sorts last.
final class TopNHeap {
  static final int REJECTED = -1;

  private final long limit;
  private final MemoryBudget memory;
  private final ValueOrder[] orders;
  private final RetainedColumn[] keys;
  private int[] slots = {};
  private long[] arrivalBySlot = {};
  private long arrivals;
  private int size;
  private int heapStart;
  private int heapSize;

  /// @param limit the rows to keep per partition, at least 1
  TopNHeap(List<SortKey> order, long limit, MemoryBudget memory) {
    this.limit = limit;
    this.memory = memory;
    orders = new ValueOrder[order.size()];
    keys = new RetainedColumn[order.size()];
    for (int i = 0; i < keys.length; i++) {
      orders[i] = order.get(i).order();
      keys[i] = new RetainedColumn(order.get(i).expression().type().evalType(), memory);
    }
  }

  int size() {
    return size;
  }

  /// The slot at a position of the finished partitions.
  int slot(int position) {
    return slots[position];
  }

  /// Returns the slot that the row takes, possibly from another row, or [#REJECTED].
  int offer(Column[] rowKeys, int row) {
    if (heapSize < limit) {
      int slot = addSlot();
      store(slot, rowKeys, row);
      siftUp(heapSize++);
      return slot;
    }
    int last = slots[heapStart];
    if (!precedes(rowKeys, row, last)) {
      return REJECTED;
    }
    store(last, rowKeys, row);
    siftDownRoot();
    return last;
  }

  /// Sorts up to `rowsMax` more rows of the current partition, and returns whether it is finished.
  /// Only then may rows be offered again.
  boolean finishPartition(int rowsMax) {
    for (int i = 0; i < rowsMax && heapSize > 0; i++) {
      swap(0, --heapSize);
      siftDownRoot();
    }
    if (heapSize == 0) {
      heapStart = size;
    }
    return heapSize == 0;
  }

  private int addSlot() {
    if (size == slots.length) {
      int capacity = Math.max(8, size * 2);
      memory.reserve((long) (capacity - size) * (Integer.BYTES + Long.BYTES));
      slots = Arrays.copyOf(slots, capacity);
      arrivalBySlot = Arrays.copyOf(arrivalBySlot, capacity);
    }
    slots[size] = size;
    return size++;
  }

  private void store(int slot, Column[] rowKeys, int row) {
    arrivalBySlot[slot] = arrivals++;
    for (int i = 0; i < keys.length; i++) {
      keys[i].copy(slot, rowKeys[i], row);
    }
  }

  private boolean precedes(Column[] rowKeys, int row, int slot) {
    for (int i = 0; i < keys.length; i++) {
      int order = orders[i].compare(rowKeys[i], row, keys[i].values(), slot);
      if (order != 0) {
        return order < 0;
      }
    }
    return false;
  }

  private boolean sortsAfter(int node, int otherNode) {
    int slot = slots[heapStart + node];
    int other = slots[heapStart + otherNode];
    for (int i = 0; i < keys.length; i++) {
      int order = orders[i].compare(keys[i].values(), slot, keys[i].values(), other);
      if (order != 0) {
        return order > 0;
      }
    }
    return arrivalBySlot[slot] > arrivalBySlot[other];
  }

  private void siftUp(int leaf) {
    for (int node = leaf; node > 0 && sortsAfter(node, (node - 1) / 2); node = (node - 1) / 2) {
      swap(node, (node - 1) / 2);
    }
  }

  private void siftDownRoot() {
    int node = 0;
    while (node < heapSize / 2) {
      int child = 2 * node + 1;
      if (child + 1 < heapSize && sortsAfter(child + 1, child)) {
        child++;
      }
      if (!sortsAfter(child, node)) {
        return;
      }
      swap(node, child);
      node = child;
    }
  }

  private void swap(int node, int otherNode) {
    int slot = slots[heapStart + node];
    slots[heapStart + node] = slots[heapStart + otherNode];
    slots[heapStart + otherNode] = slot;
  }
}
