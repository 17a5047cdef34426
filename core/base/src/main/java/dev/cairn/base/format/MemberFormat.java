package dev.cairn.base.format;

/// What a store or PD member reports to the PD leader.
///
/// @param supported the highest level that its binary supports
/// @param marked the level that its data directory is marked with
public record MemberFormat(FormatLevel supported, FormatLevel marked) {
  /// The report of this process.
  public static MemberFormat of(MarkedDirectory directory) {
    return new MemberFormat(FormatLevel.SUPPORTED, directory.markedLevel());
  }
}
