package dev.cairn.net.placement;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import kvproto.cairnpb.StoreActivity;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// Carries a [StoreActivity] in `StoreStats`, in a field that kvproto does not declare.
public final class ActivityField {
  private static final int FIELD = 50_041;

  private ActivityField() {}

  /// The field to add to a heartbeat.
  public static UnknownFieldSet of(StoreActivity activity) {
    return UnknownFieldSet.newBuilder()
        .mergeLengthDelimitedField(FIELD, activity.toByteString())
        .build();
  }

  /// Null if the heartbeat has no readable report, as from an older store.
  public static @Nullable StoreActivity read(StoreStats stats) {
    var values = stats.getUnknownFields().getField(FIELD).getLengthDelimitedList();
    try {
      return values.isEmpty() ? null : StoreActivity.parseFrom(values.get(0));
    } catch (InvalidProtocolBufferException unreadable) {
      return null;
    }
  }
}
