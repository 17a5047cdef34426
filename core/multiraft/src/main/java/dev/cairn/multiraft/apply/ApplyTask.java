package dev.cairn.multiraft.apply;

/// Applies committed entries of one group and completes their proposals. Runs on the group's apply
/// worker.
public interface ApplyTask {
  /// Stages the entries' changes and post-write callbacks in `context`.
  void run(ApplyContext context);
}
