package dev.cairn.server.handler;

import java.util.function.Function;
import kvproto.kvrpcpb.Context;

/// A handler with a fixed name, whose requests carry their `Context`.
public abstract class NamedHandler<Q, R> implements RequestHandler<Q, R> {
  private final String name;
  private final Function<Q, Context> context;

  protected NamedHandler(String name, Function<Q, Context> context) {
    this.name = name;
    this.context = context;
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final Context context(Q request) {
    return context.apply(request);
  }
}
