package dev.cairn.server.grpc;

import dev.cairn.server.handler.RequestHandler;

/// A request handler with its duration metric.
record TimedHandler<Q, R>(RequestHandler<Q, R> operation, GrpcMetrics.Timer timer) {
  static <Q, R> TimedHandler<Q, R> of(RequestHandler<Q, R> operation, GrpcMetrics metrics) {
    return new TimedHandler<>(operation, metrics.timer(operation.name()));
  }
}
