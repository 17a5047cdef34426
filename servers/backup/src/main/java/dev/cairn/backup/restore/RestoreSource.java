package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Engine;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The live data of a backup at one timestamp, in parts that can be restored in parallel.
///
/// Thread-safe. Calls block, and throw `StorageException` if a file is missing or invalid. The
/// caller keeps the storages and the scratch engine open while it reads, and closes them.
public final class RestoreSource {
  /// The size of the parts into which a segment is split when the log adds much to it.
  private static final long PART_BYTES = 64 << 20;

  private final FullBackupReader full;
  private final long timestamp;
  private final @Nullable LogFold fold;
  private final List<Part> parts;
  private final Set<KeyRange> ranges;
  private final RestoredDefinitions definitions;

  /// A range to restore. Its bounds were Region bounds or follow `RegionBounds`.
  ///
  /// @param dataBytes at least the bytes of its keys and values; exact without a log backup
  public record Part(KeyRange range, long dataBytes) {}

  private RestoreSource(
      FullBackupReader full,
      long timestamp,
      @Nullable LogFold fold,
      List<Part> parts,
      RestoredDefinitions definitions) {
    this.definitions = definitions;
    this.full = full;
    this.timestamp = timestamp;
    this.fold = fold;
    this.parts = parts;
    this.ranges = parts.stream().map(Part::range).collect(Collectors.toUnmodifiableSet());
  }

  /// The contents of a full backup.
  public static RestoreSource full(ExternalStorage full) {
    var reader = new FullBackupReader(full);
    var parts =
        reader.manifest().segments().stream()
            .map(segment -> new Part(segment.range(), dataBytes(segment)))
            .toList();
    return new RestoreSource(
        reader,
        reader.manifest().backupTs(),
        null,
        parts,
        RestoredDefinitions.ofFull(full, reader.manifest()));
  }

  /// The state at `ts`. Folds the log into `scratch`, which must be empty. Throws a
  /// `StorageException` that names the [RestoreWindow] if `ts` is outside it.
  public static RestoreSource point(
      ExternalStorage full, ExternalStorage log, long ts, Engine scratch) {
    return point(full, log, ts, scratch, PART_BYTES);
  }

  /// The same, for a caller that has read the `index` of `log`.
  ///
  /// @param forEach fetches files, as in [LogBackupIndex#read(ExternalStorage, BiConsumer)]
  public static RestoreSource point(
      ExternalStorage full,
      ExternalStorage log,
      LogBackupIndex index,
      long ts,
      Engine scratch,
      BiConsumer<List<FileRef>, Consumer<FileRef>> forEach) {
    return fold(
        new FullBackupReader(full),
        new LogFileReader(log, forEach),
        index,
        ts,
        scratch,
        PART_BYTES);
  }

  static RestoreSource point(
      ExternalStorage full, ExternalStorage log, long ts, Engine scratch, long partBytes) {
    return fold(
        new FullBackupReader(full),
        new LogFileReader(log, List::forEach),
        LogBackupIndex.read(log),
        ts,
        scratch,
        partBytes);
  }

  private static RestoreSource fold(
      FullBackupReader reader,
      LogFileReader log,
      LogBackupIndex index,
      long ts,
      Engine scratch,
      long partBytes) {
    var fold = LogFold.of(reader, log, index, ts, scratch, partBytes);
    var definitions =
        RestoredDefinitions.at(ts, reader.storage(), reader.manifest(), log.log(), index);
    return new RestoreSource(reader, ts, fold, fold.parts(), definitions);
  }

  static long dataBytes(Segment segment) {
    return segment.files().stream().mapToLong(FileRef::dataBytes).sum();
  }

  public RestoredDefinitions definitions() {
    return definitions;
  }

  public FullManifest manifest() {
    return full.manifest();
  }

  /// Throws if a file of the full backup is missing; the log's have been read already. Returns
  /// false if that is unknown, because the storage cannot be listed.
  public boolean checkFilesExist() {
    return full.checkFilesExist();
  }

  /// The timestamp of the state; no version in it is later.
  public long timestamp() {
    return timestamp;
  }

  /// How the data may differ from the state at the [#timestamp].
  public List<String> warnings() {
    return fold == null
        ? List.of()
        : Stream.concat(fold.warnings().stream(), definitions.warnings().stream()).toList();
  }

  /// Why committed transactions may be missing; null if none can be. It is among the [#warnings].
  public @Nullable String possibleLoss() {
    return fold == null ? null : fold.possibleLoss();
  }

  /// Disjoint parts in key order that cover the key space.
  public List<Part> parts() {
    return parts;
  }

  /// Passes the live versions and raw pairs of one of the [#parts] to `sink`, in bounded chunks
  /// that it may keep. Each key occurs once, in no particular order. Expired raw pairs are
  /// included.
  public void read(Part part, Consumer<List<BackupRecord>> sink) {
    if (!ranges.contains(part.range())) {
      throw new IllegalArgumentException(part.range() + " is not a part of this backup");
    }
    var chunker = new Chunker(sink);
    if (fold == null) {
      full.read(full.segmentOf(part.range().start()), chunker);
    } else {
      fold.read(part.range(), chunker);
    }
    chunker.flush();
  }
}
