package dev.cairn.net.placement;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MemberFormat;

/// Carries format levels in PD's messages, as varint fields that kvproto does not declare. TiKV
/// clients and the first release skip them. An absent field means level 1.
///
/// ```
/// 50001 supported, 50002 marked   in Store (PutStore), StoreStats (StoreHeartbeat),
///                                 GetMembersResponse (PD's peer port)
/// 50003 required,  50004 active   in PutStoreResponse, StoreHeartbeatResponse
/// 50005 target                    in the same two
/// ```
public final class FormatFields {
  private static final int SUPPORTED = 50_001;
  private static final int MARKED = 50_002;
  private static final int REQUIRED = 50_003;
  private static final int ACTIVE = 50_004;
  private static final int TARGET = 50_005;

  private FormatFields() {}

  /// The fields for a member's report.
  public static UnknownFieldSet of(MemberFormat member) {
    return UnknownFieldSet.newBuilder()
        .addField(SUPPORTED, field(member.supported()))
        .addField(MARKED, field(member.marked()))
        .build();
  }

  /// The fields for the cluster's levels.
  public static UnknownFieldSet of(ClusterFormat cluster) {
    return UnknownFieldSet.newBuilder()
        .addField(REQUIRED, field(cluster.required()))
        .addField(ACTIVE, field(cluster.active()))
        .build();
  }

  /// The field for the level that the cluster is rising to.
  public static UnknownFieldSet ofTarget(FormatLevel target) {
    return UnknownFieldSet.newBuilder().addField(TARGET, field(target)).build();
  }

  /// The member's report in `message`. Throws [IllegalArgumentException] if a level is invalid.
  public static MemberFormat member(Message message) {
    return new MemberFormat(level(message, SUPPORTED), level(message, MARKED));
  }

  /// The cluster's levels in `message`. Throws [IllegalArgumentException] if a level is invalid.
  public static ClusterFormat cluster(Message message) {
    return new ClusterFormat(level(message, REQUIRED), level(message, ACTIVE));
  }

  /// The level that the cluster is rising to. A PD of release 0.2 sends only the required one.
  public static FormatLevel target(Message message) {
    return level(message, TARGET).max(level(message, REQUIRED));
  }

  private static UnknownFieldSet.Field field(FormatLevel level) {
    return UnknownFieldSet.Field.newBuilder().addVarint(level.number()).build();
  }

  private static FormatLevel level(Message message, int field) {
    var values = message.getUnknownFields().getField(field).getVarintList();
    long number = values.isEmpty() ? 1 : values.get(values.size() - 1);
    if (number != (int) number) {
      throw new IllegalArgumentException("format level " + number + " is out of range");
    }
    return new FormatLevel((int) number);
  }
}
