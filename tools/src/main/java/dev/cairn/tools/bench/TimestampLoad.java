package dev.cairn.tools.bench;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.CountDownLatch;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;

/// One TSO stream, used as the official clients do: concurrent callers share a request, and several
/// requests are in flight. Each response triggers the next request.
///
/// Runs on the channel's event loop, except for [#stop].
final class TimestampLoad extends ClientCall.Listener<TsoResponse> {
  private static final int LOGICAL_BITS = 18;

  private final ClientCall<TsoRequest, TsoResponse> call;
  private final TsoRequest request;
  private final int underWayMax;
  private final Tally tally;
  private final CountDownLatch left;
  private final ArrayDeque<Long> underWay = new ArrayDeque<>();
  private long last;
  private volatile boolean stopping;

  private TimestampLoad(
      ClientCall<TsoRequest, TsoResponse> call,
      TsoRequest request,
      int underWayMax,
      Tally tally,
      CountDownLatch left) {
    this.call = call;
    this.request = request;
    this.underWayMax = underWayMax;
    this.tally = tally;
    this.left = left;
  }

  /// Opens a stream on a channel whose callbacks run on its event loop.
  ///
  /// @param left counted down when the stream ends
  static TimestampLoad open(
      Channel channel, TsoRequest request, int underWayMax, Tally tally, CountDownLatch left) {
    var call = channel.newCall(PDGrpc.getTsoMethod(), CallOptions.DEFAULT);
    var load = new TimestampLoad(call, request, underWayMax, tally, left);
    call.start(load, new Metadata());
    call.request(Integer.MAX_VALUE);
    return load;
  }

  void stop() {
    stopping = true;
  }

  @Override
  public void onReady() {
    while (!stopping && underWay.size() < underWayMax) {
      ask();
    }
  }

  private void ask() {
    underWay.addLast(System.nanoTime());
    call.sendMessage(request);
  }

  @Override
  public void onMessage(TsoResponse answer) {
    tally.success(System.nanoTime() - underWay.removeFirst());
    var given = answer.getTimestamp();
    long newest = (given.getPhysical() << LOGICAL_BITS) + given.getLogical();
    if (answer.getCount() != request.getCount() || newest - answer.getCount() < last) {
      tally.failure("timestamps out of order, or wrong count");
    }
    last = newest;
    if (!stopping) {
      ask();
    } else if (underWay.isEmpty()) {
      call.halfClose();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (!status.isOk()) {
      tally.failure(OneAnswer.BROKEN + status.getCode() + ": " + status.getDescription());
    }
    left.countDown();
  }
}
