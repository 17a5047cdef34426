package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

/// Encodes the lease that a heartbeat announces or its reply promises, in a field that kvproto's
/// RaftMessage does not declare. Older releases skip it, so it needs no format level.
///
/// ```
/// 50014 lease in ms (varint)
/// ```
final class LeaseField {
  private static final int NUMBER = 50_014;

  private LeaseField() {}

  static UnknownFieldSet encode(int millis) {
    return UnknownFieldSet.newBuilder()
        .addField(NUMBER, Field.newBuilder().addVarint(millis).build())
        .build();
  }

  /// Returns 0 if the field is absent or out of range.
  static int decode(UnknownFieldSet fields) {
    var values = fields.getField(NUMBER).getVarintList();
    long millis = values.isEmpty() ? 0 : values.getLast();
    return millis < 0 || millis > Integer.MAX_VALUE ? 0 : (int) millis;
  }
}
