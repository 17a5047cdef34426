package dev.cairn.pd.api.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.RegionInfoRequest;
import kvproto.debugpb.RegionInfoResponse;

/// Reads a peer's log position from its store's debug service.
record GrpcPeerLogReader(ChannelPool channels) implements PeerLogReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public CompletableFuture<Position> read(String address, long region) {
    var observer = new PositionObserver(new CompletableFuture<>());
    try {
      DebugGrpc.newStub(channels.channel(address))
          .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
          .regionInfo(RegionInfoRequest.newBuilder().setRegionId(region).build(), observer);
    } catch (CairnException | IllegalArgumentException e) {
      observer.result.completeExceptionally(new IOException("its address is invalid", e));
    }
    return observer.result;
  }

  private record PositionObserver(CompletableFuture<Position> result)
      implements StreamObserver<RegionInfoResponse> {
    @Override
    public void onNext(RegionInfoResponse response) {
      var applied = response.getRaftApplyState();
      result.complete(
          new Position(
              response.getRaftLocalState().getLastIndex(),
              applied.getCommitIndex(),
              applied.getAppliedIndex()));
    }

    @Override
    public void onError(Throwable thrown) {
      var code = Status.fromThrowable(thrown).getCode();
      var reason =
          switch (code) {
            case NOT_FOUND -> "it has no replica of the Region yet";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> "it does not respond";
            default -> "the request failed with " + code;
          };
      result.completeExceptionally(new IOException(reason, thrown));
    }

    @Override
    public void onCompleted() {
      result.completeExceptionally(new IOException("it sent no response"));
    }
  }
}
