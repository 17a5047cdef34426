package dev.cairn.server.grpc;

import dev.cairn.net.status.RequestFailures;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/// Counts the calls that a limit on memory, size or connections ends, which no [RpcEndpoint] sees.
final class ExhaustionCounter extends ServerStreamTracer.Factory {
  private final RequestFailures failures;

  ExhaustionCounter(RequestFailures failures) {
    this.failures = failures;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new ServerStreamTracer() {
      @Override
      public void streamClosed(Status status) {
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
          failures.count(failures.typeOf(method), status.getCode());
        }
      }
    };
  }
}
