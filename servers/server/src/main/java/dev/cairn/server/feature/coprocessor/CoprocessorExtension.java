package dev.cairn.server.feature.coprocessor;

import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.handler.Cost.Work;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.txn.TxnRpcs;
import java.util.List;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;

/// Adds the RPC Coprocessor to a store.
public record CoprocessorExtension(StoreContext context) implements StoreExtension {
  private static final Rpc<CoprocessorRun.Services, Request, Response> ROW =
      Rpc.named("Coprocessor", CoprocessorHandler::create)
          .reads((scope, query) ->
              query.getRangesCount() > 0
                  && query.getRangesList().stream()
                      .allMatch(range -> scope.openRange(range.getStart(), range.getEnd())))
          .batched(
              BatchCommandsRequest.Request::getCoprocessor,
              BatchCommandsResponse.Response.Builder::setCoprocessor)
          .withWork(CoprocessorExtension::work);

  @Override
  public List<Rpc.Bound<?, ?>> rpcs(RawRpcs raw, TxnRpcs txn) {
    long bytesMax = context.memory().coprocessorRequest();
    var metrics = new CoprocessorMetrics(context.metrics());
    var random = context.env().random();
    return List.of(ROW.bind(new CoprocessorRun.Services(txn.reads(), random, bytesMax, metrics)));
  }

  private static Work work(Response query) {
    var details = query.getExecDetailsV2();
    return new Work(
        details.getScanDetailV2().getProcessedVersionsSize(),
        /* writtenBytes= */ 0,
        details.getTimeDetailV2().getProcessWallTimeNs());
  }
}
