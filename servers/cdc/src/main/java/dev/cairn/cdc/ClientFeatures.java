package dev.cairn.cdc;

import dev.cairn.base.history.HistoryBreak;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// What the version in a stream's first request says about its client.
///
/// @param refusesGaps whether a change that has no events must end the subscription. Cairn's client
///   asks for this with the build metadata `+cairn`.
/// @param hasOwnCheckpoint whether its checkpoints are known to be of this cluster and keyspace
record ClientFeatures(
    boolean batchesResolvedTs,
    boolean sendsClusterId,
    boolean refusesGaps,
    boolean hasOwnCheckpoint) {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");

  static ClientFeatures of(String version) {
    return new ClientFeatures(
        isAtLeast(version, 4, 0, 8),
        isAtLeast(version, 5, 3, 0),
        version.endsWith("+cairn"),
        version.endsWith("-own+cairn"));
  }

  /// Whether a break with this cause concerns the client. TiCDC expects deletions and imports to
  /// pass unseen, as in TiKV.
  boolean heeds(HistoryBreak.Cause cause) {
    return switch (cause) {
      case RANGE_DELETION, RANGE_DESTRUCTION, IMPORT, PD_RECOVERY, COLLECTED -> refusesGaps;
      case CUT_OVER, RESTORE -> !hasOwnCheckpoint;
      case UNSAFE_RECOVERY -> true;
    };
  }

  private static boolean isAtLeast(String version, int... least) {
    var parts = VERSION.matcher(version);
    return parts.lookingAt()
        && Arrays.compare(
                IntStream.rangeClosed(1, 3).map(i -> Integer.parseInt(parts.group(i))).toArray(),
                least)
            >= 0;
  }
}
