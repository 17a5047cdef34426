package dev.cairn.client.internal;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.ClusterTimeClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kvproto.cairnpb.GetClusterTimeResponse;

/// Asks PD for the cluster's time. Blocking and thread-safe.
///
/// @param host the local clock, which may be wrong
/// @param sleep waits between two requests
public record ClusterTimeReader(
    Supplier<GetClusterTimeResponse> clusterTime,
    LongSupplier timestamps,
    Clock host,
    Consumer<Duration> sleep) {
  private static final long TOLERANCE_MILLIS = 5_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// `isFromTimestamps` is set if PD does not tell the time.
  public record Time(long unixMillis, boolean isFromTimestamps) {}

  /// The response has no time if PD does not tell it.
  public static CompletableFuture<GetClusterTimeResponse> ask(PdClient pd, PdRetries retries) {
    return new ClusterTimeClient(pd)
        .get(retries)
        .exceptionallyCompose(failure -> {
          var code = Status.fromThrowable(failure).getCode();
          return code == Status.Code.UNIMPLEMENTED
              ? CompletableFuture.completedFuture(GetClusterTimeResponse.getDefaultInstance())
              : CompletableFuture.failedFuture(failure);
        });
  }

  public Time read() {
    var time = clusterTime.get();
    // A leader's time is provisional only during its first seconds.
    while (time.getProvisional() && !agreesWithHost(time.getClusterUnixMs())) {
      sleep.accept(POLL_INTERVAL);
      time = clusterTime.get();
    }
    boolean isFromTimestamps = time.getClusterUnixMs() == 0;
    long millis =
        isFromTimestamps
            ? Timestamps.physicalMillis(timestamps.getAsLong())
            : time.getClusterUnixMs();
    return new Time(millis, isFromTimestamps);
  }

  public boolean agreesWithHost(long millis) {
    return Math.abs(millis - host.wallMillis()) <= TOLERANCE_MILLIS;
  }
}
