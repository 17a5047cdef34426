package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.MayBeNull;
import java.math.BigInteger;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `GET /cluster`.
public record ClusterResponse(BigInteger id, int maxPeerCount) {
  /// `GET /min-resolved-ts`.
  ///
  /// @param storesMinResolvedTs by store id; null unless the request has a scope
  public record MinResolvedTs(
      boolean isRealTime,
      long minResolvedTs,
      @MayBeAbsent String persistInterval,
      @MayBeNull @Nullable Map<Long, Long> storesMinResolvedTs) {}

  /// `GET /cluster/status`.
  public record Status(String raftBootstrapTime, boolean isInitialized, String replicationStatus) {
    /// Go's zero time, which upstream reports for an unset time.
    public static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    public boolean isBootstrapped() {
      return !raftBootstrapTime.equals(ZERO_TIME);
    }
  }
}
