package dev.cairn.server.handler;

import kvproto.kvrpcpb.Context;

/// A handler that wraps another one, and shares its name and its requests' `Context`.
public interface ForwardingHandler<Q, R> extends RequestHandler<Q, R> {
  RequestHandler<Q, R> delegate();

  @Override
  default String name() {
    return delegate().name();
  }

  @Override
  default Context context(Q request) {
    return delegate().context(request);
  }
}
