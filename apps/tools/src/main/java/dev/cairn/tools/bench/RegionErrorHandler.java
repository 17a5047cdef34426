package dev.cairn.tools.bench;

import com.google.common.base.CharMatcher;
import dev.cairn.client.internal.LeaderRoutes;
import dev.cairn.client.internal.RegionRoute;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import org.jspecify.annotations.Nullable;

/// Names Region errors for the report, and updates the Region cache from them.
final class RegionErrorHandler {
  /// Starts the name of an error that a retry does not cure.
  static final String REFUSED = "refused: ";

  /// Without their numbers, all reasons of one kind have the same name.
  private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

  private RegionErrorHandler() {}

  /// Loads the classes that [#errorName] needs. Otherwise the first error would stall all clients
  /// for half a second, which would be blamed on the cluster.
  static void warmUp() {
    var _ = errorName(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build(), "");
  }

  static @Nullable String errorName(@Nullable Error regionError, String failure) {
    if (regionError == null) {
      return failure.isEmpty() ? null : REFUSED + failure;
    }
    if (regionError.hasRaftEntryTooLarge()) {
      // Stores send this kind for every refusal that clients must not retry, such as a write fence.
      return REFUSED + regionError.getMessage();
    }
    if (regionError.hasServerIsBusy()) {
      // Most responses of an overloaded store, for which reflection is too slow.
      return "server_is_busy: "
          + DIGITS.collapseFrom(regionError.getServerIsBusy().getReason(), 'N');
    }
    for (var field : regionError.getAllFields().keySet()) {
      if (!field.getName().equals("message")) {
        return field.getName();
      }
    }
    return regionError.getMessage();
  }

  static void updateCache(LeaderRoutes regions, RegionRoute route, Error regionError) {
    if (!regionError.hasServerIsBusy()) {
      boolean hinted = regionError.hasNotLeader() && regionError.getNotLeader().hasLeader();
      regions.invalidate(route, hinted ? regionError.getNotLeader().getLeader() : null);
    }
  }
}
