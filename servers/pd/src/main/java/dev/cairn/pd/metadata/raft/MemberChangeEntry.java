package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.raft.membership.MembershipChange;
import java.nio.ByteBuffer;

/// A conf change entry: the Raft membership change and the matching change to the member records in
/// the metadata. Both are applied atomically.
///
/// ```
/// entry = kind(1) member(8) changes      see MetaBatchCodec
/// kind  = 1 add voter | 2 add learner | 3 remove
/// ```
record MemberChangeEntry(MembershipChange.Kind kind, long member, ByteBuffer changes) {
  static byte[] encode(MembershipChange.Kind kind, long member, byte[] changes) {
    byte code =
        switch (kind) {
          case ADD_VOTER -> 1;
          case ADD_LEARNER -> 2;
          case REMOVE -> 3;
        };
    return ByteBuffer.allocate(1 + Long.BYTES + changes.length)
        .put(code)
        .putLong(member)
        .put(changes)
        .array();
  }

  static MemberChangeEntry decode(byte[] entry) {
    var in = new FieldReader("PD membership change", entry);
    byte code = in.readByte();
    var kind =
        switch (code) {
          case 1 -> MembershipChange.Kind.ADD_VOTER;
          case 2 -> MembershipChange.Kind.ADD_LEARNER;
          case 3 -> MembershipChange.Kind.REMOVE;
          default ->
              throw new UnknownFormatException("PD membership change of unknown kind " + code);
        };
    return new MemberChangeEntry(kind, in.readLong(), in.readRestAsSlice());
  }

  MembershipChange toRaft() {
    return MembershipChange.simple(kind, member);
  }
}
