package dev.cairn.tools.fence;

import com.google.protobuf.ByteString;
import kvproto.cairnpb.FenceInfo;

/// A record in PD that makes the stores refuse writes.
///
/// @param keyspace the id of the keyspace that it covers, or [#WHOLE_CLUSTER]
/// @param token lets the writes of a client with this token pass; 0 lets none pass. That client can
///   write nowhere else, and not after the fence is gone
/// @param note the state of the command that sets the fence; at most 8 KiB
/// @param version changes with every [WriteFences#put]; 0 for a fence that PD does not have yet
/// @param lastTs if not 0, the stores also refuse raw reads and reads at later timestamps, except
///   from a client with any token, and end feeds there
public record WriteFence(
    int keyspace, Reason reason, long token, ByteString note, long version, long lastTs) {
  /// Stands for all keys, including those of later keyspaces.
  public static final int WHOLE_CLUSTER = -1;

  /// Decides what the stores' error says.
  public enum Reason {
    STANDBY,
    /// The old primary of a cut-over.
    CUT_OVER
  }

  /// A fence that PD does not have yet.
  public static WriteFence of(int keyspace, Reason reason, long token, ByteString note) {
    return new WriteFence(keyspace, reason, token, note, 0, 0);
  }

  static WriteFence decode(FenceInfo info) {
    return new WriteFence(
        info.hasKeyspaceId() ? info.getKeyspaceId() : WHOLE_CLUSTER,
        info.getReason() == FenceInfo.Reason.STANDBY ? Reason.STANDBY : Reason.CUT_OVER,
        info.getToken(),
        info.getNote(),
        info.getVersion(),
        info.getLastTs());
  }

  FenceInfo encode() {
    var info =
        FenceInfo.newBuilder()
            .setReason(FenceInfo.Reason.valueOf(reason.name()))
            .setToken(token)
            .setNote(note)
            .setVersion(version)
            .setLastTs(lastTs);
    if (keyspace != WHOLE_CLUSTER) {
      info.setKeyspaceId(keyspace);
    }
    return info.build();
  }
}
