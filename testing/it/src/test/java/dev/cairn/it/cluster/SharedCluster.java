package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Keeps a running cluster of three stores between test classes, and stops it when the run ends.
/// Every class gets one empty Region, so the order of classes affects only the time they take.
final class SharedCluster implements AutoCloseable {
  private @Nullable RealCluster idle;

  private SharedCluster() {}

  static SharedCluster of(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(SharedCluster.class, _ -> new SharedCluster(), SharedCluster.class);
  }

  /// The cluster that the previous class released, or a new one that is not started yet.
  RealCluster acquire() {
    var cluster = idle == null ? new RealCluster(3) : idle;
    idle = null;
    return cluster;
  }

  /// Empties the cluster for the next class, or stops it if it was split or has lost a process.
  void release(RealCluster cluster) {
    try {
      if (cluster.members().stream().allMatch(member -> member.process().isAlive())) {
        for (var columnFamily : List.of("default", "write", "lock")) {
          RealCluster.awaiting("an empty column family " + columnFamily)
              .until(() -> isSplit(cluster) || clear(cluster, columnFamily));
        }
        idle = isSplit(cluster) ? null : cluster;
      }
    } finally {
      if (idle == null) {
        cluster.close();
      }
    }
  }

  private static boolean isSplit(RealCluster cluster) {
    return cluster.pdView().regions().size() != 1;
  }

  /// Returns false after a Region error, which calls for a retry.
  private static boolean clear(RealCluster cluster, String columnFamily) {
    var leader = cluster.replica(cluster.awaitLeader(ByteString.EMPTY), ByteString.EMPTY);
    var request =
        RawDeleteRangeRequest.newBuilder().setContext(leader.leaderContext()).setCf(columnFamily);
    var response = leader.stub().rawDeleteRange(request.build());
    assertThat(response.getError()).isEmpty();
    return !response.hasRegionError();
  }

  @Override
  public void close() {
    if (idle != null) {
      idle.close();
    }
  }
}
