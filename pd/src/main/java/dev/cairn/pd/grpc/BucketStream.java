package dev.cairn.pd.grpc;

import dev.cairn.pd.driver.Driver;
import io.grpc.stub.StreamObserver;
import kvproto.pdpb.ReportBucketsRequest;
import kvproto.pdpb.ReportBucketsResponse;

/// Handles a store's `ReportBuckets` stream. Responds once: when the store ends the stream, or if
/// the cluster is not bootstrapped.
///
/// Thread: the call's event loop.
final class BucketStream implements StreamObserver<ReportBucketsRequest> {
  private final Calls calls;
  private final Driver driver;
  private final StreamObserver<ReportBucketsResponse> out;
  private boolean over;

  BucketStream(Calls calls, Driver driver, StreamObserver<ReportBucketsResponse> out) {
    this.calls = calls;
    this.driver = driver;
    this.out = out;
  }

  @Override
  public void onNext(ReportBucketsRequest report) {
    if (over) {
      return;
    }
    if (!calls.admits(report.getHeader(), out)) {
      over = true;
    } else if (driver.isBootstrapped()) {
      driver.reportBuckets(PdpbCodec.fromProto(report.getBuckets()));
    } else {
      onCompleted();
    }
  }

  @Override
  public void onError(Throwable thrown) {
    over = true;
  }

  @Override
  public void onCompleted() {
    if (!over) {
      over = true;
      out.onNext(ReportBucketsResponse.newBuilder().setHeader(calls.okOnceBootstrapped()).build());
      out.onCompleted();
    }
  }
}
