package dev.cairn.coprocessor.context;

/// Lets the store end a request in the middle of a long step.
public interface StopCheck {
  /// Throws if the request was cancelled or is past its deadline.
  void check();
}
