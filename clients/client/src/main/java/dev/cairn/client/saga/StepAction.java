package dev.cairn.client.saga;

/// The user code of a step: an action, compensation, try, confirm or cancel. It may be called more
/// than once, also at the same time in different processes; see [StepContext].
@FunctionalInterface
public interface StepAction {
  /// Does nothing, for a step that has nothing to confirm or undo.
  StepAction NONE = context -> {};

  /// Does the work. Any exception is retried, except for a [StepFailedException] from an action or
  /// try.
  void run(StepContext context) throws Exception;
}
