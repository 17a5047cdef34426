package dev.cairn.cdc;

import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.RegionError;
import kvproto.cdcpb.ClusterIDMismatch;
import kvproto.cdcpb.Compatibility;
import kvproto.cdcpb.Congested;
import kvproto.cdcpb.DuplicateRequest;
import kvproto.cdcpb.Error;

/// The errors that end a subscription.
final class FeedErrors {
  private FeedErrors() {}

  /// The protocol has only three Region errors. Clients retry them all.
  static Error of(long region, RegionError cause) {
    var error = Error.newBuilder();
    switch (cause) {
      case RegionError.NotLeader(_, var leader) -> {
        error.getNotLeaderBuilder().setRegionId(region);
        if (leader != null) {
          error.getNotLeaderBuilder().setLeader(RegionCodec.toProto(leader));
        }
      }
      case RegionError.EpochNotMatch(var current) ->
          error
              .getEpochNotMatchBuilder()
              .addAllCurrentRegions(current.stream().map(RegionCodec::toProto).toList());
      case RegionError.ServerBusy busy -> error.getServerIsBusyBuilder().setReason(busy.reason());
      case RegionError.FlashbackInProgress _ -> {
        // Clients act on the first. Only the second has room for the cause.
        error.getRegionNotFoundBuilder().setRegionId(region);
        error
            .getServerIsBusyBuilder()
            .setReason("a flashback of Region " + region + " is prepared and has not finished");
      }
      default -> error.getRegionNotFoundBuilder().setRegionId(region);
    }
    return error.build();
  }

  static Error notFound(long region) {
    return of(region, new RegionError.RegionNotFound(region));
  }

  static Error busy(long region, String reason) {
    return of(region, new RegionError.ServerBusy(reason, 0));
  }

  static Error congested(long region) {
    return Error.newBuilder().setCongested(Congested.newBuilder().setRegionId(region)).build();
  }

  static Error duplicate(long region) {
    return Error.newBuilder()
        .setDuplicateRequest(DuplicateRequest.newBuilder().setRegionId(region))
        .build();
  }

  static Error otherCluster(long current, long requested) {
    return Error.newBuilder()
        .setClusterIdMismatch(
            ClusterIDMismatch.newBuilder().setCurrent(current).setRequest(requested))
        .build();
  }

  /// The feed may lack changes, so the subscriber must start again with a snapshot.
  static Error gap(String cause) {
    var error = refused(cause + "; start again with a snapshot").toBuilder();
    error.getCompatibilityBuilder().setCairnGap(cause);
    return error.build();
  }

  static Error ended(FeedEnd end) {
    var error = refused(end.reason()).toBuilder();
    error.getCompatibilityBuilder().setCairnLastTs(end.lastTs());
    return error.build();
  }

  /// `compatibility` is the only error that has a text and that clients do not retry.
  static Error refused(String reason) {
    return Error.newBuilder()
        .setCompatibility(Compatibility.newBuilder().setRequiredVersion(reason))
        .build();
  }
}
