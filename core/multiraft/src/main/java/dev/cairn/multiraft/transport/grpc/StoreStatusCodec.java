package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.StoreStatus.PdConnection;

/// Encodes a [StoreStatus] in fields that kvproto's RaftMessage does not declare. Older releases
/// skip them, so they need no format level.
///
/// ```
/// 50011 disk latency in ms (varint), 50012 disk hung (varint), 50013 zone (UTF-8),
/// 50021 connection to PD (varint: 1 stable, 2 lost, otherwise unknown),
/// 50022 compaction debt in percent (varint)
/// ```
final class StoreStatusCodec {
  private static final int LATENCY = 50_011;
  private static final int HUNG = 50_012;
  private static final int ZONE = 50_013;
  private static final int PD = 50_021;
  private static final int DEBT = 50_022;
  private static final int DEBT_MAX = 100;
  private static final int PD_STABLE = 1;
  private static final int PD_LOST = 2;

  private StoreStatusCodec() {}

  static UnknownFieldSet encode(StoreStatus status) {
    var zone = ByteString.copyFromUtf8(status.zone());
    return UnknownFieldSet.newBuilder()
        .addField(LATENCY, Field.newBuilder().addVarint(status.diskLatencyMillis()).build())
        .addField(HUNG, Field.newBuilder().addVarint(status.diskHung() ? 1 : 0).build())
        .addField(ZONE, Field.newBuilder().addLengthDelimited(zone).build())
        .addField(PD, Field.newBuilder().addVarint(encodePd(status.pd())).build())
        .addField(DEBT, Field.newBuilder().addVarint(status.debtPercent()).build())
        .build();
  }

  static StoreStatus decode(UnknownFieldSet fields) {
    if (!fields.hasField(LATENCY)) {
      return StoreStatus.UNKNOWN;
    }
    var zones = fields.getField(ZONE).getLengthDelimitedList();
    return new StoreStatus(
            varint(fields, LATENCY),
            varint(fields, HUNG) != 0,
            zones.isEmpty() ? "" : zones.getLast().toStringUtf8())
        .with(decodePd(varint(fields, PD)))
        .withDebt(Math.clamp(varint(fields, DEBT), 0, DEBT_MAX));
  }

  private static int encodePd(PdConnection connection) {
    return switch (connection) {
      case UNKNOWN -> 0;
      case STABLE -> PD_STABLE;
      case LOST -> PD_LOST;
    };
  }

  private static PdConnection decodePd(long code) {
    if (code == PD_STABLE) {
      return PdConnection.STABLE;
    }
    return code == PD_LOST ? PdConnection.LOST : PdConnection.UNKNOWN;
  }

  private static long varint(UnknownFieldSet fields, int number) {
    var values = fields.getField(number).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }
}
