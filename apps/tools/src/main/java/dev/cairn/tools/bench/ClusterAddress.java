package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.List;

/// How a benchmark that opens its own connections reaches a cluster.
///
/// @param timeout of a call to PD, including its retries
public record ClusterAddress(List<String> pd, Duration timeout, Tls tls) {
  ClusterConnection connect() {
    return ClusterConnection.connect(pd, timeout, 1, tls);
  }

  ClusterConnection connect(EventLoops eventLoops) {
    return ClusterConnection.connect(pd, timeout, eventLoops, tls);
  }
}
