package dev.cairn.net.placement;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.OptionalLong;

/// Carries the settings of a store that concern the other stores, as varint fields that kvproto
/// does not declare. Releases up to 0.2 neither send nor read them.
///
/// ```
/// 50031 raw format's code, 50032 message limit   in Store (Bootstrap, PutStore), StoreStats
/// 50032 the other stores' lowest message limit   in PutStoreResponse, StoreHeartbeatResponse
/// ```
///
/// A message limit is the size in bytes of the largest gRPC message that a store accepts.
public final class StoreSettingFields {
  private static final int RAW_FORMAT = 50_031;
  private static final int MESSAGE_LIMIT = 50_032;

  private StoreSettingFields() {}

  /// The fields for a store's report.
  public static UnknownFieldSet of(byte rawFormat, long messageLimit) {
    return UnknownFieldSet.newBuilder()
        .addField(RAW_FORMAT, field(rawFormat))
        .addField(MESSAGE_LIMIT, field(messageLimit))
        .build();
  }

  /// The fields for PD's response.
  public static UnknownFieldSet of(OptionalLong messageLimit) {
    var fields = UnknownFieldSet.newBuilder();
    messageLimit.ifPresent(bytes -> fields.addField(MESSAGE_LIMIT, field(bytes)));
    return fields.build();
  }

  /// The code of the raw format in `message`, if it has one.
  public static OptionalLong rawFormat(Message message) {
    return value(message, RAW_FORMAT);
  }

  /// The message limit in `message`, if it has one.
  public static OptionalLong messageLimit(Message message) {
    return value(message, MESSAGE_LIMIT);
  }

  private static UnknownFieldSet.Field field(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }

  private static OptionalLong value(Message message, int field) {
    var values = message.getUnknownFields().getField(field).getVarintList();
    return values.isEmpty() ? OptionalLong.empty() : OptionalLong.of(values.get(values.size() - 1));
  }
}
