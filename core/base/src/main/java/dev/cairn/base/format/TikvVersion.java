package dev.cairn.base.format;

/// The release of TiKV and PD whose protocol Cairn serves.
public final class TikvVersion {
  /// The version that stores and PD report. TiKV's clients choose their features by it.
  public static final String REPORTED = "8.5.0";

  private TikvVersion() {}
}
