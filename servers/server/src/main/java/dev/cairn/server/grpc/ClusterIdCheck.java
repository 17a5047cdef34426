package dev.cairn.server.grpc;

import io.grpc.Status;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Rejects requests meant for another cluster, where the same Region ids hold other data.
record ClusterIdCheck(long clusterId) {
  /// Returns null if the request names this cluster or none.
  @Nullable Status validate(Context context) {
    long requested = context.getClusterId();
    if (requested == 0 || requested == clusterId) {
      return null;
    }
    return Status.INVALID_ARGUMENT.withDescription(
        "cluster id mismatch: the request is for cluster "
            + Long.toUnsignedString(requested)
            + ", but this store belongs to cluster "
            + Long.toUnsignedString(clusterId));
  }
}
