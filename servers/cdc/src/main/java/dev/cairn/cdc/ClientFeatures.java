package dev.cairn.cdc;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// What the version in a stream's first request says about its client.
///
/// @param refusesGaps whether a change that has no events must end the subscription. Cairn's client
///   asks for this with the build metadata `+cairn`.
record ClientFeatures(boolean batchesResolvedTs, boolean sendsClusterId, boolean refusesGaps) {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");

  static ClientFeatures of(String version) {
    return new ClientFeatures(
        isAtLeast(version, 4, 0, 8), isAtLeast(version, 5, 3, 0), version.endsWith("+cairn"));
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
