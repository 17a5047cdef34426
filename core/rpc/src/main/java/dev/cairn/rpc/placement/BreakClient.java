package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.BreakInfo;
import kvproto.cairnpb.HistoryGrpc;
import kvproto.cairnpb.ListBreaksRequest;
import kvproto.cairnpb.ListBreaksResponse;
import kvproto.cairnpb.ReportBreakRequest;
import kvproto.cairnpb.ReportBreakResponse;
import kvproto.cairnpb.StartHistoryRequest;
import kvproto.cairnpb.StartHistoryResponse;

/// The calls of `cairnpb.History`.
public record BreakClient(PdClient pd, PdRetries retries) implements BreakGateway {
  /// With retries that outlast a change of PD's leader.
  public BreakClient(PdClient pd) {
    this(pd, PdRetries.forJob(Duration.ofSeconds(15), Duration.ofSeconds(3)));
  }

  @Override
  public CompletableFuture<?> report(HistoryBreak change, Stage stage) {
    var request =
        ReportBreakRequest.newBuilder()
            .setInfo(BreakCodec.encode(change))
            .setStage(ReportBreakRequest.Stage.valueOf(stage.name()));
    return call(
        new PdCall<>(
            HistoryGrpc.getReportBreakMethod(),
            header -> request.setHeader(header).build(),
            ReportBreakResponse::getHeader));
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> after(long timestamp) {
    return call(new PdCall<>(
            HistoryGrpc.getListBreaksMethod(),
            header ->
                ListBreaksRequest.newBuilder().setHeader(header).setAfterTs(timestamp).build(),
            ListBreaksResponse::getHeader))
        .thenApply(response -> response.getBreaksList().stream().map(BreakCodec::decode).toList());
  }

  /// Records that the timestamps up to now may be those of another cluster.
  public CompletableFuture<?> startHistory(HistoryBreak.Cause cause, KeyRange range) {
    var request =
        StartHistoryRequest.newBuilder()
            .setCause(BreakInfo.Cause.valueOf(cause.name()))
            .setStartKey(ByteString.copyFrom(range.start().bytes()))
            .setEndKey(ByteString.copyFrom(range.end().bytes()));
    return call(
        new PdCall<>(
            HistoryGrpc.getStartHistoryMethod(),
            header -> request.setHeader(header).build(),
            StartHistoryResponse::getHeader));
  }

  private <Q, R> CompletableFuture<R> call(PdCall<Q, R> call) {
    return pd.call(call, retries);
  }
}
