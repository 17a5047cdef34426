package dev.cairn.pd.api.grpc;

import dev.cairn.base.history.BreakGateway;
import dev.cairn.net.placement.BreakCodec;
import dev.cairn.pd.service.history.BreakStore;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.cairnpb.BreakInfo;
import kvproto.cairnpb.HistoryGrpc;
import kvproto.cairnpb.ListBreaksRequest;
import kvproto.cairnpb.ListBreaksResponse;
import kvproto.cairnpb.ReportBreakRequest;
import kvproto.cairnpb.ReportBreakResponse;
import kvproto.cairnpb.StartHistoryRequest;
import kvproto.cairnpb.StartHistoryResponse;

/// The `cairnpb.History` service. Thread-safe.
public final class HistoryService extends HistoryGrpc.HistoryImplBase {
  private final RpcDispatcher dispatcher;
  private final BreakStore breaks;
  private final BooleanSupplier hasLease;

  /// @param hasLease whether this member is certainly still the leader
  /// @param onFatal receives failures that must stop PD
  public HistoryService(
      BreakStore breaks,
      BooleanSupplier hasLease,
      long clusterId,
      PdService.Threads threads,
      Consumer<Throwable> onFatal) {
    this.dispatcher = new RpcDispatcher(clusterId, () -> true, threads, onFatal);
    this.breaks = breaks;
    this.hasLease = hasLease;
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
          requireLease();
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
          requireLease();
          return response.build();
        });
  }

  private void requireLease() {
    if (!hasLease.getAsBoolean()) {
      throw Status.UNAVAILABLE.withDescription("not leader").asRuntimeException();
    }
  }
}
