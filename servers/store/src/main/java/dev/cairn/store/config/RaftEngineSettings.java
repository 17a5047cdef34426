package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.nio.file.Path;

/// The `[raft-engine]` section: storage of the Raft log.
///
/// @param dir Directory of the Raft log. Empty means `raft` in the data directory.
/// @param targetFileSize Size of one log segment file.
/// @param memoryLimit Memory for cached Raft entries. Capped at an eighth of the heap.
/// @param purgeThreshold Total Raft log size above which the oldest entries are truncated, even if
///   a lagging store then needs snapshots.
public record RaftEngineSettings(
    @Default("") @Online(NEVER) String dir,
    @Default("32MiB") ByteSize targetFileSize,
    @Default("64MiB") ByteSize memoryLimit,
    @Default("10GiB") ByteSize purgeThreshold) {
  /// `dir`, with its default resolved.
  public Path directory(StorageSettings storage) {
    return dir.isEmpty() ? storage.dataDir().resolve("raft") : Path.of(dir);
  }
}
