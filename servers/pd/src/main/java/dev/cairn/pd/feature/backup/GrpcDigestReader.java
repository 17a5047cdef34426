package dev.cairn.pd.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.GetLastFlushTSOfRegionResponse;
import kvproto.logbackuppb.LogBackupGrpc;

/// Reads the digest of a store's token from its log backup service.
record GrpcDigestReader(ChannelPool channels) implements StoreVerifier.DigestReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Override
  public CompletableFuture<ByteString> read(String address) {
    var observer = new DigestObserver(new CompletableFuture<>());
    try {
      LogBackupGrpc.newStub(channels.channel(address))
          .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
          .getLastFlushTSOfRegion(GetLastFlushTSOfRegionRequest.getDefaultInstance(), observer);
    } catch (CairnException | IllegalArgumentException | IllegalStateException e) {
      // The store's address may be malformed, or PD may be shutting down.
      observer.onError(e);
    }
    return observer.result;
  }

  private record DigestObserver(CompletableFuture<ByteString> result)
      implements StreamObserver<GetLastFlushTSOfRegionResponse> {
    @Override
    public void onNext(GetLastFlushTSOfRegionResponse response) {
      result.complete(response.getCairnTokenDigest());
    }

    @Override
    public void onError(Throwable thrown) {
      result.completeExceptionally(thrown);
    }

    @Override
    public void onCompleted() {
      result.completeExceptionally(new IOException("it sent no response"));
    }
  }
}
