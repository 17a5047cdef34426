package dev.cairn.tools.bench;

import dev.cairn.base.tso.Timestamps;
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
final class TsoStreamLoad extends ClientCall.Listener<TsoResponse> {

  private final ClientCall<TsoRequest, TsoResponse> call;
  private final TsoRequest request;
  private final int inFlightMax;
  private final LatencyRecorder recorder;
  private final CountDownLatch running;
  private final ArrayDeque<Long> inFlight = new ArrayDeque<>();
  private long last;
  private volatile boolean stopping;

  private TsoStreamLoad(
      ClientCall<TsoRequest, TsoResponse> call,
      TsoRequest request,
      int inFlightMax,
      LatencyRecorder recorder,
      CountDownLatch running) {
    this.call = call;
    this.request = request;
    this.inFlightMax = inFlightMax;
    this.recorder = recorder;
    this.running = running;
  }

  /// Opens a stream on a channel whose callbacks run on its event loop.
  ///
  /// @param running counted down when the stream ends
  static TsoStreamLoad open(
      Channel channel,
      TsoRequest request,
      int inFlightMax,
      LatencyRecorder recorder,
      CountDownLatch running) {
    var call = channel.newCall(PDGrpc.getTsoMethod(), CallOptions.DEFAULT);
    var load = new TsoStreamLoad(call, request, inFlightMax, recorder, running);
    call.start(load, new Metadata());
    call.request(Integer.MAX_VALUE);
    return load;
  }

  void stop() {
    stopping = true;
  }

  @Override
  public void onReady() {
    while (!stopping && inFlight.size() < inFlightMax) {
      send();
    }
  }

  private void send() {
    inFlight.addLast(System.nanoTime());
    call.sendMessage(request);
  }

  @Override
  public void onMessage(TsoResponse response) {
    recorder.success(System.nanoTime() - inFlight.removeFirst());
    var timestamp = response.getTimestamp();
    long newest = Timestamps.of(timestamp.getPhysical(), timestamp.getLogical());
    if (response.getCount() != request.getCount() || newest - response.getCount() < last) {
      recorder.failure("timestamps out of order, or wrong count");
    }
    last = newest;
    if (!stopping) {
      send();
    } else if (inFlight.isEmpty()) {
      call.halfClose();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (!status.isOk()) {
      recorder.failure(
          UnaryCallListener.STATUS_ERROR_PREFIX
              + status.getCode()
              + ": "
              + status.getDescription());
    }
    running.countDown();
  }
}
