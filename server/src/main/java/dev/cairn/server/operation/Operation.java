package dev.cairn.server.operation;

import kvproto.kvrpcpb.Context;

/// Handles one request type. Thread-safe.
public interface Operation<Q, R> {
  /// TiKV's name for the request in metrics and messages, such as `raw_get`.
  String name();

  /// The request's `Context`, which names the Region and peer.
  Context context(Q request);

  /// Handles the request without blocking. `answer` is called now or later.
  void run(Q request, Answer<R> answer);
}
