package dev.cairn.server.handler;

import kvproto.kvrpcpb.Context;

/// Handles one request type. Thread-safe.
public interface RequestHandler<Q, R> {
  /// TiKV's name for the request in metrics and messages, such as `raw_get`.
  String name();

  /// The request's `Context`, which names the Region and peer.
  Context context(Q request);

  /// Handles the request without blocking. `callback` is called now or later.
  void handle(Q request, ResponseCallback<R> callback);
}
