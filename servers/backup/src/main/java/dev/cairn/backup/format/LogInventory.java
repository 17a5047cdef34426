package dev.cairn.backup.format;

import java.util.List;

/// What a store has written to the log in one session, or in a stretch of a long one, that no
/// manifest names. The store replaces this file after each flush and each event, so that a restore
/// notices the loss of those files. Release 0.3 and earlier neither write nor read it.
///
/// @param taskStartTs identifies the task; see [LogHeader]
/// @param sinceTs it covers the store's flushes from this timestamp up to `flushTs`
/// @param flushTs that of the last flush, or 0 if there is none yet
/// @param maxTs at least the [FlushManifest#maxTs] of every flush that it covers
/// @param definitions its files in [LogEvents#DEFINITIONS]
/// @param destroyed copies of its files in [LogEvents#DESTROYED]
public record LogInventory(
    long taskStartTs,
    long store,
    long sinceTs,
    long flushTs,
    long maxTs,
    List<Definitions> definitions,
    List<DestroyedRange> destroyed) {
  /// The directory of all inventories.
  public static final String DIRECTORY = "log/inventory/";

  /// The timestamps of a [DefinitionsFile].
  public record Definitions(long sinceTs, long ts) {}

  public String objectName() {
    return DIRECTORY + "%d/%016x".formatted(store, sinceTs);
  }

  /// The name of the last flush's manifest, or empty if there is none yet.
  public String lastManifest() {
    return flushTs == 0 ? "" : FlushManifest.objectName(flushTs, store);
  }
}
