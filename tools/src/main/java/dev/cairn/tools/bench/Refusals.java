package dev.cairn.tools.bench;

import dev.cairn.client.internal.RegionRoute;
import dev.cairn.client.internal.RouteCache;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import org.jspecify.annotations.Nullable;

/// What a store's refusal is called in the report, and what is learnt from it.
final class Refusals {
  private Refusals() {}

  /// Loads what telling refusals apart needs: the first one would otherwise keep all callers
  /// waiting for half a second, and be taken for the cluster's.
  static void warmUp() {
    var _ = kind(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build(), "");
  }

  static @Nullable String kind(@Nullable Error refusal, String failure) {
    if (refusal == null) {
      return failure.isEmpty() ? null : "refused: " + failure;
    }
    for (var field : refusal.getAllFields().keySet()) {
      if (!field.getName().equals("message")) {
        return field.getName();
      }
    }
    return refusal.getMessage();
  }

  static void learn(RouteCache regions, RegionRoute location, Error refusal) {
    if (!refusal.hasServerIsBusy()) {
      boolean hinted = refusal.hasNotLeader() && refusal.getNotLeader().hasLeader();
      regions.invalidate(location, hinted ? refusal.getNotLeader().getLeader() : null);
    }
  }
}
