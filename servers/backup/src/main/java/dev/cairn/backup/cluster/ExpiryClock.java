package dev.cairn.backup.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.ClusterTimeReader;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The time by which a cluster's raw pairs expire, for a command whose host may have a wrong clock.
///
/// It asks PD at its first use, which blocks, and continues with monotonic time. TiKV does not tell
/// that time. It is then the host's, unless PD's timestamps disagree: either may be wrong, so the
/// user is warned and the caller takes the one that lets pairs live longer. Thread-safe.
public final class ExpiryClock {
  private final ClusterTimeReader reader;
  private final Clock host;
  private final Consumer<String> warnings;
  private @Nullable Offsets offsets;

  /// Unix time minus monotonic time, in ms.
  private record Offsets(long earliest, long latest) {}

  ExpiryClock(ClusterTimeReader reader, Consumer<String> warnings) {
    this.reader = reader;
    this.host = reader.host();
    this.warnings = warnings;
  }

  /// The clock of `cluster`. It gives at most one warning.
  public static ExpiryClock of(ClusterConnection cluster, Clock host, Consumer<String> warnings) {
    return of(cluster.pd(), PdRetries.forJob(cluster.timeout(), cluster.timeout()), host, warnings);
  }

  static ExpiryClock of(PdClient pd, PdRetries retries, Clock host, Consumer<String> warnings) {
    var reader =
        new ClusterTimeReader(
            () -> PdClient.await(ClusterTimeReader.ask(pd, retries)),
            () -> PdClient.await(pd.timestamp()),
            host,
            BackupRound::sleep);
    return new ExpiryClock(reader, warnings);
  }

  /// The Unix time for deciding whether a pair has expired, and what TTL it has left.
  public long earliestSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(offsets().earliest() + host.monotonicMillis());
  }

  /// The Unix time for turning a TTL into an expiry time.
  public long latestSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(offsets().latest() + host.monotonicMillis());
  }

  private synchronized Offsets offsets() {
    if (offsets == null) {
      offsets = measure();
    }
    return offsets;
  }

  private Offsets measure() {
    var time = reader.read();
    long millis = time.unixMillis();
    if (time.isFromTimestamps()) {
      return compareWithTimestamps(millis);
    }
    long offset = millis - host.monotonicMillis();
    return new Offsets(offset, offset);
  }

  private Offsets compareWithTimestamps(long pd) {
    long own = host.wallMillis();
    long now = host.monotonicMillis();
    if (reader.agreesWithHost(pd)) {
      return new Offsets(own - now, own - now);
    }
    warnings.accept(
        "this cluster does not tell its time, and this host's clock (%s) differs from PD's timestamps (%s); raw pairs may expire later than they should by that difference"
            .formatted(Instant.ofEpochMilli(own), Instant.ofEpochMilli(pd)));
    return new Offsets(Math.min(own, pd) - now, Math.max(own, pd) - now);
  }
}
