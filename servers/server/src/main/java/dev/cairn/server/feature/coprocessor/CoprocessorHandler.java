package dev.cairn.server.feature.coprocessor;

import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.txn.MaxTsGuard;
import dev.cairn.server.txn.StaleReadFallback;
import dev.cairn.server.txn.TxnReadContext;
import java.util.List;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;

/// Handles Coprocessor requests, with the checks of any other transactional read. The tasks for
/// other Regions that a request may carry get no response, so TiDB sends each on its own.
final class CoprocessorHandler extends NamedHandler<Request, Response> {
  private static final String NAME = "coprocessor";

  private final CoprocessorRun.Services services;

  private CoprocessorHandler(CoprocessorRun.Services services) {
    super(NAME, Request::getContext);
    this.services = services;
  }

  static RequestHandler<Request, Response> create(CoprocessorRun.Services services) {
    return new StaleReadFallback<>(
        new CoprocessorHandler(services),
        (request, context) -> request.toBuilder().setContext(context).build(),
        Response::getRegionError);
  }

  @Override
  public void handle(Request request, ResponseCallback<Response> callback) {
    var reads = services.reads();
    String invalid = CoprocessorQuery.validate(NAME, request, reads.rules());
    if (invalid != null) {
      callback.send(CoprocessorResponses.error(invalid));
      return;
    }
    var context = request.getContext();
    var query = CoprocessorQuery.of(request, reads.readExecutor().clock().monotonicNanos());
    var checked =
        new MaxTsGuard.Request(
            context,
            TxnReadContext.maxTs(context, request.getStartTs()),
            request.getSerializedSize(),
            error -> callback.send(CoprocessorResponses.keyError(error)),
            error -> callback.send(CoprocessorResponses.regionError(error)));
    reads.guard().run(checked, () -> begin(query, callback));
  }

  private void begin(CoprocessorQuery query, ResponseCallback<Response> callback) {
    var request = query.request();
    services
        .reads()
        .readExecutor()
        .begin(
            request.getContext(),
            new Target(query),
            /* checkStop= */ () -> {},
            callback,
            (view, memory, done) -> new CoprocessorRun(services, query, view, memory, done).run());
  }

  private record Target(CoprocessorQuery query) implements ReadExecutor.ReadTarget<Response> {
    @Override
    public RegionContext regionContext(Context context) {
      long timestamp = query.request().getStartTs();
      return TxnReadContext.regionContext(context, timestamp, List.of(query.storedSpan()));
    }

    @Override
    public Response regionErrorResponse(Error error) {
      return CoprocessorResponses.regionError(error);
    }

    @Override
    public Response regionErrorResponse(RegionError error) {
      return CoprocessorResponses.regionError(error);
    }
  }
}
