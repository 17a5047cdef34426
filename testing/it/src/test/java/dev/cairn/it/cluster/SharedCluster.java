package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Keeps a running cluster of three stores between test classes, and stops it when the run ends.
/// Every class gets one empty Region, so the order of classes does not matter.
final class SharedCluster implements AutoCloseable {
  private @Nullable RealCluster idle;

  private SharedCluster() {}

  static SharedCluster of(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(SharedCluster.class, _ -> new SharedCluster(), SharedCluster.class);
  }

  /// The cluster that the previous class released, merged and emptied, or a new one that is not
  /// started yet.
  RealCluster acquire() {
    var cluster = idle;
    if (cluster == null) {
      return new RealCluster(3);
    }
    idle = null;
    try {
      cluster.start();
      for (var columnFamily : List.of("default", "write", "lock")) {
        RealCluster.awaiting("one Region with an empty column family " + columnFamily)
            .until(() -> merge(cluster) && clear(cluster, columnFamily));
      }
      return cluster;
    } catch (AssertionError | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /// Keeps the cluster for the next class.
  void release(RealCluster cluster) {
    idle = cluster;
  }

  /// Asks for the merge of the first two Regions, which PD refuses while either has an operator.
  /// Returns whether one Region is left.
  private static boolean merge(RealCluster cluster) {
    var ids =
        cluster.pdView().regions().stream().map(region -> "" + region.getRegion().getId()).toList();
    if (cluster.pdView().hasRunningOperators()) {
      return false;
    }
    if (ids.size() > 1) {
      var _ = Ctl.run(cluster, "operator", "add", "merge-region", ids.get(0), ids.get(1));
    }
    var first = cluster.pdView().region(ByteString.EMPTY).getRegion();
    return ids.size() == 1 && first.getId() != 0 && first.getEndKey().isEmpty();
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

  /// Stops the released cluster, if there is one.
  @Override
  public void close() {
    if (idle != null) {
      idle.close();
      idle = null;
    }
  }
}
