package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

/// Carries the sender's cluster id in the first `BatchRaftMessage` or `SnapshotChunk` of a stream,
/// as a varint field that kvproto does not declare. The first release neither sends nor reads it.
final class ClusterIdField {
  private static final int NUMBER = 50_101;

  private ClusterIdField() {}

  static UnknownFieldSet of(long cluster) {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(cluster).build();
    return UnknownFieldSet.newBuilder().addField(NUMBER, field).build();
  }

  /// The cluster id in `message`; 0 if it has none.
  static long read(Message message) {
    var values = message.getUnknownFields().getField(NUMBER).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }
}
