package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.revocation.RevokedKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Cairn's full backup, alone or continued by its log up to one timestamp. Its parts cover the key
/// space.
///
/// The caller keeps the storages and the scratch engine open while it reads, and closes them.
public final class RestoreSource implements BackupSource {
  /// The size of the parts into which a segment is split when the log adds much to it.
  private static final long PART_BYTES = 64 << 20;

  private final FullBackupReader full;
  private final long timestamp;
  private final @Nullable LogFold fold;
  private final List<Part> parts;
  private final RestoredDefinitions definitions;

  /// The time to restore.
  ///
  /// @param isLatest whether `ts` stands for the newest state. A gap of raw data is then filled
  ///   with the values from its end.
  /// @param filter the keys that are needed. Others may then be missing or outdated, so read the
  ///   source through a [FilteredSource].
  public record Point(long ts, boolean isLatest, KeyFilter filter) {}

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
  }

  /// The contents of a full backup.
  public static RestoreSource full(ExternalStorage full) {
    var reader = new FullBackupReader(full);
    var parts =
        reader.segments().all().stream()
            .map(segment -> new Part(segment.range(), segment.dataBytes()))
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
      Point point,
      Engine scratch,
      BiConsumer<List<FileRef>, Consumer<FileRef>> forEach) {
    return fold(
        new FullBackupReader(full),
        new LogFileReader(log, forEach),
        index,
        point,
        scratch,
        PART_BYTES);
  }

  static RestoreSource point(
      ExternalStorage full, ExternalStorage log, long ts, Engine scratch, long partBytes) {
    return fold(
        new FullBackupReader(full),
        new LogFileReader(log, List::forEach),
        LogBackupIndex.read(log),
        new Point(ts, false, KeyFilter.ALL),
        scratch,
        partBytes);
  }

  private static RestoreSource fold(
      FullBackupReader reader,
      LogFileReader log,
      LogBackupIndex index,
      Point point,
      Engine scratch,
      long partBytes) {
    var fold = LogFold.of(reader, log, index, point, scratch, partBytes);
    long lastTs = point.isLatest() ? Timestamps.max(point.ts(), fold.rawGapsEndTs()) : point.ts();
    var definitions =
        RestoredDefinitions.at(lastTs, reader.storage(), reader.manifest(), log.log(), index);
    return new RestoreSource(reader, point.ts(), fold, fold.parts(), definitions);
  }

  /// The same state, with keys that were revoked according to later backups.
  public RestoreSource withRevoked(RevokedKeys more) {
    return new RestoreSource(full, timestamp, fold, parts, definitions.withRevoked(more));
  }

  @Override
  public Origin origin() {
    var manifest = manifest();
    return new Origin(
        manifest.clusterId(), manifest.backupTs(), Math.max(timestamp, manifest.finishedTs()), 0);
  }

  @Override
  public RawFormat rawFormat() {
    return manifest().rawFormat();
  }

  @Override
  public RestoredDefinitions definitions() {
    return definitions;
  }

  public FullManifest manifest() {
    return full.manifest();
  }

  @Override
  public boolean checkFilesExist() {
    return full.checkFilesExist();
  }

  @Override
  public long timestamp() {
    return timestamp;
  }

  @Override
  public List<String> warnings() {
    var warnings = new ArrayList<>(dataWarnings());
    warnings.addAll(definitions.warnings());
    return warnings;
  }

  /// The [#warnings] that are not about definitions.
  public List<String> dataWarnings() {
    var warnings = new ArrayList<String>();
    manifest().incompleteness().ifPresent(warnings::add);
    if (fold != null) {
      warnings.addAll(fold.warnings());
    }
    return warnings;
  }

  /// Why data or definitions may be missing; null if none can be. It is among the [#warnings].
  public @Nullable String possibleLoss() {
    return describeLosses(definitions.warnings());
  }

  /// The same for the data alone.
  public @Nullable String possibleDataLoss() {
    return describeLosses(List.of());
  }

  private @Nullable String describeLosses(List<String> ofDefinitions) {
    var losses = new ArrayList<>(ofDefinitions);
    manifest().incompleteness().ifPresent(losses::add);
    if (fold != null) {
      losses.addAll(fold.possibleLosses());
    }
    return losses.isEmpty() ? null : String.join("; ", losses);
  }

  @Override
  public List<Part> parts() {
    return parts;
  }

  @Override
  public void read(Part part, Consumer<List<BackupRecord>> sink) {
    int index =
        Collections.binarySearch(parts, part, Comparator.comparing(one -> one.range().start()));
    if (index < 0 || !parts.get(index).range().equals(part.range())) {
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
