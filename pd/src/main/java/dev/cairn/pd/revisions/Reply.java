package dev.cairn.pd.revisions;

/// Receives the outcome of a request through exactly one call. It runs on the loop of [Revisions]
/// and must not block, except that a request rejected up front fails on the calling thread.
public interface Reply<T> {
  /// The request succeeded and is durable.
  void answer(T message);

  void refuse(Refusal why);
}
