package dev.cairn.pd.api.grpc;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetStoreInfoRequest;
import kvproto.debugpb.GetStoreInfoResponse;

/// Asks a store for its raw format, which releases up to 0.2 do not report to PD. Thread-safe.
public final class RawFormatProber {
  private final ChannelPool channels;

  RawFormatProber(ChannelPool channels) {
    this.channels = channels;
  }

  /// Calls `done`, which must not block, if that store answers at `address` within `timeout`.
  public void probe(long store, String address, Duration timeout, Consumer<RawFormat> done) {
    DebugGrpc.newStub(channels.channel(address))
        .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .getStoreInfo(GetStoreInfoRequest.getDefaultInstance(), new Observer(store, done));
  }

  private record Observer(long store, Consumer<RawFormat> done)
      implements StreamObserver<GetStoreInfoResponse> {
    @Override
    public void onNext(GetStoreInfoResponse response) {
      var format =
          switch (response.getApiVersion()) {
            case V1 -> RawFormat.V1;
            case V1TTL -> RawFormat.V1TTL;
            case V2 -> RawFormat.V2;
            default -> null;
          };
      if (format != null && response.getStoreId() == store) {
        done.accept(format);
      }
    }

    @Override
    public void onError(Throwable thrown) {
      // The store is asked again after its next health check.
    }

    @Override
    public void onCompleted() {}
  }
}
