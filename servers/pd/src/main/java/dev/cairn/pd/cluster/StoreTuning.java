package dev.cairn.pd.cluster;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.ByteBuffer;

/// The weights and store limits configured for one store or for all.
///
/// @param leaderWeight The store's share of leaders, relative to other stores.
/// @param regionWeight The store's share of replicas, relative to other stores.
/// @param addPeersPerMinute The `add-peer` store limit: replicas that PD may add to the store per
///   minute. Small replicas count less. Greater than 0.
/// @param removePeersPerMinute The `remove-peer` store limit: replicas that PD may remove from the
///   store per minute. Small replicas count less. Greater than 0.
public record StoreTuning(
    double leaderWeight,
    double regionWeight,
    double addPeersPerMinute,
    double removePeersPerMinute) {
  /// The defaults.
  public static final StoreTuning DEFAULT =
      new StoreTuning(
          /* leaderWeight= */ 1,
          /* regionWeight= */ 1,
          /* addPeersPerMinute= */ 15,
          /* removePeersPerMinute= */ 15);

  public StoreTuning {
    if (!(leaderWeight >= 0 && regionWeight >= 0)) {
      throw new IllegalArgumentException("a weight must be a non-negative number");
    }
    if (!(addPeersPerMinute > 0 && removePeersPerMinute > 0)) {
      throw new IllegalArgumentException("invalid rate which should be larger than 0");
    }
  }

  /// A copy with the given weights.
  public StoreTuning withWeights(double leader, double region) {
    return new StoreTuning(leader, region, addPeersPerMinute, removePeersPerMinute);
  }

  /// A copy with the given limit.
  public StoreTuning withLimit(StoreLimitType type, double perMinute) {
    return switch (type) {
      case ADD -> new StoreTuning(leaderWeight, regionWeight, perMinute, removePeersPerMinute);
      case REMOVE -> new StoreTuning(leaderWeight, regionWeight, addPeersPerMinute, perMinute);
    };
  }

  /// The limit of the given type, in peers per minute.
  public double limit(StoreLimitType type) {
    return switch (type) {
      case ADD -> addPeersPerMinute;
      case REMOVE -> removePeersPerMinute;
    };
  }

  byte[] encode() {
    return ByteBuffer.allocate(4 * Double.BYTES)
        .putDouble(leaderWeight)
        .putDouble(regionWeight)
        .putDouble(addPeersPerMinute)
        .putDouble(removePeersPerMinute)
        .array();
  }

  static StoreTuning decode(Key metaKey, byte[] value) {
    if (value.length != 4 * Double.BYTES) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "corrupt store limit record in PD metadata at key '" + metaKey + "'");
    }
    var numbers = ByteBuffer.wrap(value);
    return new StoreTuning(
        numbers.getDouble(), numbers.getDouble(), numbers.getDouble(), numbers.getDouble());
  }
}
