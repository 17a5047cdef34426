package dev.cairn.multiraft.apply;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Holds apply tasks back, by group. Thread-safe. Tasks are passed on under the lock, so no later
/// task of a group can overtake them.
final class DeferredTasks {
  private final Map<Long, List<ApplyTask>> byGroup = new LinkedHashMap<>();
  private final Consumer<ApplyTask> queue;
  private boolean isReleaseDue;

  /// @param queue receives the released tasks, and must not block
  DeferredTasks(Consumer<ApplyTask> queue) {
    this.queue = queue;
  }

  /// Returns whether the caller must schedule [#releaseAsScheduled].
  synchronized boolean add(long group, ApplyTask task) {
    byGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(task);
    boolean isFirst = !isReleaseDue;
    isReleaseDue = true;
    return isFirst;
  }

  synchronized void release(long group) {
    var tasks = byGroup.remove(group);
    if (tasks != null) {
      tasks.forEach(queue);
    }
  }

  synchronized void releaseAll() {
    byGroup.values().forEach(tasks -> tasks.forEach(queue));
    byGroup.clear();
  }

  synchronized void releaseAsScheduled() {
    releaseAll();
    isReleaseDue = false;
  }
}
