package dev.cairn.backup.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.ClusterTimeClient;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRetries;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kvproto.cairnpb.GetClusterTimeResponse;
import org.jspecify.annotations.Nullable;

/// The time by which a cluster's raw pairs expire, for a command whose host may have a wrong clock.
///
/// It asks PD at its first use, which blocks, and continues with monotonic time. TiKV and Cairn 0.3
/// do not tell that time. It is then the host's, unless PD's timestamps disagree: either may be
/// wrong, so the user is warned and the caller takes the one that lets pairs live longer.
/// Thread-safe.
public final class ExpiryClock {
  private static final long TOLERANCE_MILLIS = 5_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Supplier<GetClusterTimeResponse> clusterTime;
  private final LongSupplier timestamps;
  private final Clock host;
  private final Consumer<String> warnings;
  private @Nullable Offsets offsets;

  /// Unix time minus monotonic time, in ms.
  private record Offsets(long earliest, long latest) {}

  ExpiryClock(
      Supplier<GetClusterTimeResponse> clusterTime,
      LongSupplier timestamps,
      Clock host,
      Consumer<String> warnings) {
    this.clusterTime = clusterTime;
    this.timestamps = timestamps;
    this.host = host;
    this.warnings = warnings;
  }

  /// The clock of `cluster`. It gives at most one warning.
  public static ExpiryClock of(ClusterConnection cluster, Clock host, Consumer<String> warnings) {
    return of(cluster.pd(), PdRetries.forJob(cluster.timeout(), cluster.timeout()), host, warnings);
  }

  static ExpiryClock of(PdClient pd, PdRetries retries, Clock host, Consumer<String> warnings) {
    return new ExpiryClock(
        () -> ask(pd, retries), () -> PdClient.await(pd.timestamp()), host, warnings);
  }

  private static GetClusterTimeResponse ask(PdClient pd, PdRetries retries) {
    try {
      return PdClient.await(new ClusterTimeClient(pd).get(retries));
    } catch (CairnException e) {
      // With roles, release 0.3 denies a method that it does not know to all but administrators.
      var code = Status.fromThrowable(e).getCode();
      if (code == Status.Code.UNIMPLEMENTED || code == Status.Code.PERMISSION_DENIED) {
        return GetClusterTimeResponse.getDefaultInstance();
      }
      throw e;
    }
  }

  /// The Unix time for deciding whether a pair has expired, and what TTL it has left.
  public long earliestSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(offsets().earliest() + monotonicMillis());
  }

  /// The Unix time for turning a TTL into an expiry time.
  public long latestSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(offsets().latest() + monotonicMillis());
  }

  private synchronized Offsets offsets() {
    if (offsets == null) {
      offsets = measure();
    }
    return offsets;
  }

  private Offsets measure() {
    var time = clusterTime.get();
    // A leader's time is provisional only during its first seconds.
    while (time.getProvisional() && !agreesWithHost(time.getClusterUnixMs())) {
      BackupRound.sleep(POLL_INTERVAL);
      time = clusterTime.get();
    }
    if (time.getClusterUnixMs() == 0) {
      return compareWithTimestamps();
    }
    long offset = time.getClusterUnixMs() - monotonicMillis();
    return new Offsets(offset, offset);
  }

  private Offsets compareWithTimestamps() {
    long pd = Timestamps.physicalMillis(timestamps.getAsLong());
    long own = host.wallMillis();
    long now = monotonicMillis();
    if (agreesWithHost(pd)) {
      return new Offsets(own - now, own - now);
    }
    warnings.accept(
        "this cluster does not tell its time, and this host's clock (%s) differs from PD's timestamps (%s); raw pairs may expire later than they should by that difference"
            .formatted(Instant.ofEpochMilli(own), Instant.ofEpochMilli(pd)));
    return new Offsets(Math.min(own, pd) - now, Math.max(own, pd) - now);
  }

  private boolean agreesWithHost(long millis) {
    return Math.abs(millis - host.wallMillis()) <= TOLERANCE_MILLIS;
  }

  private long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(host.monotonicNanos());
  }
}
