package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;

/// A [RocksEngine] that opens and keeps working with corrupt SST files. Reads that need one throw
/// [CorruptDataException].
public final class RepairableEngine implements AutoCloseable {
  private final RocksEngine engine;
  private final DataFiles files;
  private final CorruptFileMarkers markers;

  private RepairableEngine(RocksEngine engine, DataFiles files, CorruptFileMarkers markers) {
    this.engine = engine;
    this.files = files;
    this.markers = markers;
  }

  /// Opens the engine, and first removes the corrupt files whose range is not in use.
  ///
  /// @param isInUse decides that from the engine's content
  public static RepairableEngine open(
      Disk disk, Path directory, RocksOptions options, BiPredicate<Reads, DataFile> isInUse) {
    var markers = new CorruptFileMarkers(disk, directory);
    while (true) {
      var opened = open(directory, options, markers);
      DataFile unused;
      int familyId;
      boolean keepOpen = false;
      try {
        opened.files.verifyMarked();
        unused =
            opened.files.corrupt().stream()
                .filter(file -> !isInUse.test(opened.engine, file))
                .findFirst()
                .orElse(null);
        if (unused == null) {
          keepOpen = true;
          return opened;
        }
        opened.files.clearRange(unused);
        familyId = opened.engine.familyId(unused.family());
      } finally {
        if (!keepOpen) {
          opened.close();
        }
      }
      try {
        ManifestEditor.removeFile(disk, directory, unused, familyId);
      } catch (IOException e) {
        throw new CairnException(
            ErrorCode.DISK_FAILED,
            "cannot remove " + directory.resolve(unused.name()) + ": " + e.getMessage(),
            e);
      }
      opened.files.onRemoved(unused);
    }
  }

  private static RepairableEngine open(
      Path directory, RocksOptions options, CorruptFileMarkers markers) {
    try {
      var engine = RocksEngine.openForRepair(directory, options, false);
      return new RepairableEngine(
          engine, new DataFiles(directory, engine, markers, false), markers);
    } catch (CorruptDataException unopenable) {
      // RocksDB opens without that file only if its checks are relaxed.
      var engine = RocksEngine.openForRepair(directory, options, true);
      var files = new DataFiles(directory, engine, markers, true);
      boolean confirmed = false;
      try {
        files.verify(unopenable.file());
        confirmed = !files.corrupt().isEmpty();
      } finally {
        if (!confirmed) {
          engine.close();
        }
      }
      if (!confirmed) {
        throw unopenable;
      }
      return new RepairableEngine(engine, files, markers);
    }
  }

  public RocksEngine engine() {
    return engine;
  }

  public DataFiles files() {
    return files;
  }

  /// Marks the files that are suspected but not verified, so that the next open verifies them
  /// before any compaction.
  @Override
  public void close() {
    engine.close();
    engine.errors().takeSuspects().forEach(markers::mark);
  }
}
