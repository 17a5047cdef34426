package dev.cairn.net.placement;

import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import kvproto.pdpb.StoreStats;

/// The change feeds of a store. They travel in `StoreStats` as the repeated varint field 50021,
/// which kvproto does not declare, in the order of the components.
public record FeedTotals(long streams, long subscriptions, long scans, long lagMillis) {
  /// Begins the ids of the service safe points by which `cairn replicate` holds GC.
  public static final String REPLICATION_PREFIX = "cairn-replicate-";

  private static final int FIELD = 50_021;

  /// The totals in a heartbeat; zero if it has none.
  public static FeedTotals of(StoreStats stats) {
    var values = stats.getUnknownFields().getField(FIELD).getVarintList();
    return values.size() < 4
        ? new FeedTotals(0, 0, 0, 0)
        : new FeedTotals(values.get(0), values.get(1), values.get(2), values.get(3));
  }

  /// The fields to add to a heartbeat.
  public UnknownFieldSet toFields() {
    var field = UnknownFieldSet.Field.newBuilder();
    List.of(streams, subscriptions, scans, lagMillis).forEach(field::addVarint);
    return UnknownFieldSet.newBuilder().addField(FIELD, field.build()).build();
  }
}
