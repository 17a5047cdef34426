package dev.cairn.pd.api.grpc;

import dev.cairn.pd.schedule.driver.PlacementDriver;
import io.grpc.stub.StreamObserver;
import kvproto.pdpb.ReportBucketsRequest;
import kvproto.pdpb.ReportBucketsResponse;

/// Handles a store's `ReportBuckets` stream. Responds once: when the store ends the stream, or if
/// the cluster is not bootstrapped.
///
/// Thread: the call's event loop.
final class ReportBucketsStream implements StreamObserver<ReportBucketsRequest> {
  private final RpcDispatcher dispatcher;
  private final PlacementDriver driver;
  private final StreamObserver<ReportBucketsResponse> out;
  private boolean closed;

  ReportBucketsStream(
      RpcDispatcher dispatcher, PlacementDriver driver, StreamObserver<ReportBucketsResponse> out) {
    this.dispatcher = dispatcher;
    this.driver = driver;
    this.out = out;
  }

  @Override
  public void onNext(ReportBucketsRequest report) {
    if (closed) {
      return;
    }
    if (!dispatcher.checkClusterId(report.getHeader(), out)) {
      closed = true;
    } else if (driver.isBootstrapped()) {
      driver.reportBuckets(PdpbCodec.fromProto(report.getBuckets()));
    } else {
      onCompleted();
    }
  }

  @Override
  public void onError(Throwable thrown) {
    closed = true;
  }

  @Override
  public void onCompleted() {
    if (!closed) {
      closed = true;
      out.onNext(
          ReportBucketsResponse.newBuilder()
              .setHeader(dispatcher.bootstrapCheckedHeader())
              .build());
      out.onCompleted();
    }
  }
}
