package dev.cairn.server.handler;

/// Receives the response to one request.
public interface ResponseCallback<R> {
  /// Called exactly once, on any thread. Does not block.
  void send(R response);
}
