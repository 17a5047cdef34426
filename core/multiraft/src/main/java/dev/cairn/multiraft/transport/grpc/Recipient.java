package dev.cairn.multiraft.transport.grpc;

import io.grpc.Status;
import java.util.function.LongSupplier;
import kvproto.raft_serverpb.RaftMessage;
import org.jspecify.annotations.Nullable;

/// The store or PD member that a [RaftReceiver] receives for. Its address may have belonged to
/// another one, of this cluster or of another, in which the same ids occur.
///
/// @param cluster supplies the cluster id, or 0 while it is unknown
/// @param store the id of the store or member
public record Recipient(LongSupplier cluster, long store) {
  /// The error for a stream from another cluster, or null. A `sender` of 0 is unknown.
  @Nullable Status checkCluster(long sender) {
    long own = sender == 0 ? 0 : cluster.getAsLong();
    return own == 0 || own == sender
        ? null
        : Status.FAILED_PRECONDITION.withDescription(
            "cluster id mismatch: the message is for cluster %s, but this address belongs to cluster %s"
                .formatted(Long.toUnsignedString(sender), Long.toUnsignedString(own)));
  }

  /// The error for a message to another store, or null.
  @Nullable Status checkStore(RaftMessage message) {
    long addressed = message.getToPeer().getStoreId();
    return addressed == store
        ? null
        : Status.FAILED_PRECONDITION.withDescription(
            "store not match: the message is for store %d, but this address belongs to store %d"
                .formatted(addressed, store));
  }
}
