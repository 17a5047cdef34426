package dev.cairn.base.format;

import java.lang.module.ModuleDescriptor.Version;

/// Decides which releases may run beside this one. It judges only what a running server reports,
/// never a stored record, since the data of every release opens.
public final class RollingUpgrade {
  /// The oldest release that may join. Raise it, and its level, with each release.
  public static final String OLDEST_RELEASE = "0.5";

  private static final FormatLevel OLDEST_LEVEL = FormatLevel.LEVEL_3;

  private RollingUpgrade() {}

  /// Whether a binary that supports this level is certainly too old.
  public static boolean isTooOld(FormatLevel supported) {
    return !supported.includes(OLDEST_LEVEL);
  }

  /// The same for a store, which also reports its version, from release 0.4 on. That tells apart
  /// the releases that share a level.
  public static boolean isTooOld(FormatLevel supported, String version) {
    return supported.equals(OLDEST_LEVEL)
        ? version.isEmpty() || isTooOld(version)
        : isTooOld(supported);
  }

  /// Whether a version such as `0.4.0-SNAPSHOT` is too old. False for any other text, which a build
  /// that is not packaged reports.
  public static boolean isTooOld(String version) {
    return version.matches("\\d+\\.\\d+\\.\\d+(-\\w+)?")
        && Version.parse(version.split("-", -1)[0]).compareTo(Version.parse(OLDEST_RELEASE)) < 0;
  }

  /// Says that `server` is refused, and how to upgrade it.
  public static String refusal(String server) {
    return "%s runs a release older than %s, which cannot run beside this one; upgrade one release at a time, or stop the cluster and start this release on the same data"
        .formatted(server, OLDEST_RELEASE);
  }
}
