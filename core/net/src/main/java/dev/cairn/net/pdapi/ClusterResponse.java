package dev.cairn.net.pdapi;

import java.math.BigInteger;

/// `GET /cluster`.
public record ClusterResponse(BigInteger id, int maxPeerCount) {
  /// `GET /cluster/status`.
  public record Status(String raftBootstrapTime, boolean isInitialized, String replicationStatus) {
    /// Go's zero time, which upstream reports for an unset time.
    public static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    public boolean isBootstrapped() {
      return !raftBootstrapTime.equals(ZERO_TIME);
    }
  }
}
