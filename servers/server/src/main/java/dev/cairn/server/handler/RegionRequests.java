package dev.cairn.server.handler;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Converts a request's `Context` to a [RegionContext], and checks keys against a Region's range.
public final class RegionRequests {
  private RegionRequests() {}

  /// Targets the leader, or any replica if the request sets `replica_read`.
  public static RegionContext regionContext(Context context) {
    return regionContext(
        context,
        context.getReplicaRead() ? new ReadFrom.AnyReplica(null) : ReadFrom.Leader.INSTANCE);
  }

  /// Targets the leader, whatever the request allows.
  public static RegionContext leaderContext(Context context) {
    return regionContext(context, ReadFrom.Leader.INSTANCE);
  }

  /// Targets the replicas that `from` allows.
  public static RegionContext regionContext(Context context, ReadFrom from) {
    var epoch = context.getRegionEpoch();
    var peer = context.getPeer();
    return new RegionContext(
        context.getRegionId(),
        peer.getStoreId(),
        peer.getId(),
        new Epoch(epoch.getConfVer(), epoch.getVersion()),
        context.getTerm(),
        from,
        switch (context.getDiskFullOpt()) {
          case NotAllowedOnFull, UNRECOGNIZED -> DiskUsage.NORMAL;
          case AllowedOnAlmostFull -> DiskUsage.ALMOST_FULL;
          case AllowedOnAlreadyFull -> DiskUsage.ALREADY_FULL;
        });
  }

  /// Returns KeyNotInRegion, or null if the Region contains the key.
  public static @Nullable RegionError checkKeyInRegion(Region region, byte[] key) {
    var requested = Key.of(key);
    return region.range().contains(requested)
        ? null
        : new RegionError.KeyNotInRegion(requested, region);
  }

  /// The lower of the store's and the caller's limits for the response of a multi-key read.
  public static long responseBytesMax(Context context, long storeLimit) {
    long requested = Integer.toUnsignedLong(context.getCairnResponseBytesMax());
    return requested == 0 ? storeLimit : Math.min(requested, storeLimit);
  }
}
