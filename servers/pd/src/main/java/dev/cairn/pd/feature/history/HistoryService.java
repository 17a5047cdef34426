package dev.cairn.pd.feature.history;

import dev.cairn.base.history.BreakGateway;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.rpc.placement.BreakCodec;
import io.grpc.stub.StreamObserver;
import kvproto.cairnpb.BreakInfo;
import kvproto.cairnpb.HistoryGrpc;
import kvproto.cairnpb.ListBreaksRequest;
import kvproto.cairnpb.ListBreaksResponse;
import kvproto.cairnpb.ReportBreakRequest;
import kvproto.cairnpb.ReportBreakResponse;
import kvproto.cairnpb.StartHistoryRequest;
import kvproto.cairnpb.StartHistoryResponse;

/// The `cairnpb.History` service. Thread-safe.
final class HistoryService extends HistoryGrpc.HistoryImplBase {
  private final RpcDispatcher dispatcher;
  private final LeaderCore core;
  private final BreakStore breaks;

  HistoryService(LeaderCore core, BreakStore breaks) {
    this.dispatcher = core.dispatcher();
    this.core = core;
    this.breaks = breaks;
  }

  @Override
  public void reportBreak(ReportBreakRequest request, StreamObserver<ReportBreakResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> {
          breaks.report(
              BreakCodec.decode(request.getInfo()),
              BreakGateway.Stage.valueOf(request.getStage().name()));
          // A renewal commits nothing.
          core.requireLease();
          return ReportBreakResponse.newBuilder().setHeader(dispatcher.okHeader()).build();
        });
  }

  @Override
  public void startHistory(StartHistoryRequest request, StreamObserver<StartHistoryResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> {
          var start =
              BreakCodec.decode(
                  BreakInfo.newBuilder()
                      .setCauseValue(request.getCauseValue())
                      .setStartKey(request.getStartKey())
                      .setEndKey(request.getEndKey())
                      .build());
          breaks.startHistory(start.cause(), start.range());
          return StartHistoryResponse.newBuilder().setHeader(dispatcher.okHeader()).build();
        });
  }

  @Override
  public void listBreaks(ListBreaksRequest request, StreamObserver<ListBreaksResponse> out) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () -> {
          var response = ListBreaksResponse.newBuilder().setHeader(dispatcher.okHeader());
          breaks
              .after(request.getAfterTs())
              .forEach(one -> response.addBreaks(BreakCodec.encode(one)));
          core.requireLease();
          return response.build();
        });
  }
}
