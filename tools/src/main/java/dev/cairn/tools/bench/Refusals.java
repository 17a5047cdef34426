package dev.cairn.tools.bench;

import dev.cairn.client.internal.RegionRoute;
import dev.cairn.client.internal.RouteCache;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import org.jspecify.annotations.Nullable;

/// Names Region errors for the report, and updates the Region cache from them.
final class Refusals {
  private Refusals() {}

  /// Loads the classes that [#kind] needs. Otherwise the first error would stall all clients for
  /// half a second, which would be blamed on the cluster.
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
