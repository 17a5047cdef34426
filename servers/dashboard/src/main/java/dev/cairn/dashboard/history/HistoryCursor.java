package dev.cairn.dashboard.history;

/// How far a member has copied another member's history.
///
/// @param source identifies the other member's process; any other process starts from its beginning
/// @param version the last version copied
public record HistoryCursor(long source, long version) {
  static final HistoryCursor START = new HistoryCursor(0, 0);
}
