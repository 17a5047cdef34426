package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.CorruptDataException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the data files of a [RepairableEngine], and tracks and removes the corrupt ones.
///
/// A corrupt file stays in the engine until it is removed, so a read either returns the right value
/// or fails. Its column family is not compacted meanwhile, because a compaction that meets the
/// corruption makes RocksDB reject all writes until it is reopened. For a blob file, only the
/// garbage collection is paused, since other compactions read no values from it.
///
/// Use it from one thread, except [#corrupt]. Calls block on the disk.
public final class DataFiles {
  private static final Logger log = LoggerFactory.getLogger(DataFiles.class);

  /// Reads of a known corrupt blob file keep failing. So meanwhile, a search for further ones waits
  /// for this many calls of [#verifySuspects] per blob file.
  private static final int SEARCH_PAUSE_PER_FILE = 20;

  /// The keys of the column family `raft` of which no other store has a copy.
  private static final KeyRange METADATA =
      new KeyRange(Key.EMPTY, Key.of(new byte[] {ColumnFamily.DATA_PREFIX}));

  private final Path directory;
  private final RocksEngine engine;
  private final RocksDB db;
  private final CorruptFileMarkers markers;
  private final boolean checksRelaxed;
  private final Map<String, DataFile> corrupt = new ConcurrentSkipListMap<>();

  /// The blob files that may have caused an error that names no file.
  private final ArrayDeque<String> blobSuspects = new ArrayDeque<>();

  private boolean isBlobSearchWanted;
  private int blobSearchPause;
  private boolean markedFilesVerified;

  DataFiles(Path directory, RocksEngine engine, CorruptFileMarkers markers, boolean checksRelaxed) {
    this.directory = directory;
    this.engine = engine;
    this.db = engine.db();
    this.markers = markers;
    this.checksRelaxed = checksRelaxed;
  }

  /// The engine's files, oldest first.
  public List<DataFile> all() {
    return Stream.concat(
            db.getLiveFilesMetaData().stream().map(DataFiles::describe),
            engine.blobs().entries().stream().map(DataFiles::describe))
        .sorted(Comparator.comparingLong(DataFile::number))
        .toList();
  }

  private static DataFile describe(BlobCatalog.Entry blob) {
    return new DataFile(
        blob.file().name(), ColumnFamily.DEFAULT, 0, blob.keys().range(), blob.file().bytes());
  }

  private static DataFile describe(LiveFileMetaData file) {
    var familyName = new String(file.columnFamilyName(), StandardCharsets.US_ASCII);
    var family =
        Arrays.stream(ColumnFamily.values())
            .filter(candidate -> candidate.familyName().equals(familyName))
            .findFirst()
            .orElseThrow();
    var range = new KeyRange(Key.of(file.smallestKey()), Key.of(file.largestKey()).next());
    var name = file.fileName().substring(file.fileName().lastIndexOf('/') + 1);
    return new DataFile(name, family, file.level(), range, file.size());
  }

  private @Nullable DataFile find(String name) {
    return all().stream().filter(file -> file.name().equals(name)).findFirst().orElse(null);
  }

  /// The files that are known to be corrupt. Never blocks.
  public List<DataFile> corrupt() {
    return List.copyOf(corrupt.values());
  }

  /// The corrupt files that can be removed once their range is unused. That takes a compaction for
  /// a blob file, so it waits for the corrupt SST files of its column family.
  public List<DataFile> removable() {
    return corrupt().stream()
        .filter(file -> !file.isBlob() || !hasCorruptSst(file.family()))
        .toList();
  }

  private boolean hasCorruptSst(ColumnFamily family) {
    return corrupt.values().stream().anyMatch(file -> file.family() == family && !file.isBlob());
  }

  private boolean hasBlobSuspects() {
    return isBlobSearchWanted || !blobSuspects.isEmpty();
  }

  private boolean hasCorruptBlob() {
    return corrupt.values().stream().anyMatch(DataFile::isBlob);
  }

  /// The number of removed files whose marker is still there.
  public int removedCount() {
    return markers.removedCount();
  }

  /// Forgets the corrupt blob files that RocksDB has deleted because all their values were garbage.
  private void forgetDeletedBlobs() {
    for (var file : corrupt()) {
      if (file.isBlob() && engine.blobs().find(file.name()) == null) {
        forget(file);
      }
    }
  }

  /// Verifies the files that reads have failed on. One failure does not prove that the file is
  /// corrupt: it may have been misread. After a failure in an unknown blob file, each call verifies
  /// one blob file.
  public void verifySuspects() {
    forgetDeletedBlobs();
    engine.errors().takeSuspects().forEach(this::verify);
    startBlobSearchIfDue();
    var blob = blobSuspects.poll();
    if (blob != null) {
      verify(blob);
      updateBlobCollection();
    }
  }

  /// Marks the files that are suspected but not verified.
  void markSuspects() {
    engine.errors().takeSuspects().forEach(markers::mark);
    if (hasBlobSuspects()) {
      markers.mark(BlobFile.UNKNOWN_NAME);
    }
  }

  private void startBlobSearchIfDue() {
    blobSearchPause = hasCorruptBlob() ? Math.max(0, blobSearchPause - 1) : 0;
    if (isBlobSearchWanted && blobSuspects.isEmpty() && blobSearchPause == 0) {
      isBlobSearchWanted = false;
      engine.blobs().entries().forEach(blob -> blobSuspects.add(blob.file().name()));
      blobSearchPause = SEARCH_PAUSE_PER_FILE * blobSuspects.size();
      updateBlobCollection();
    }
  }

  private void updateBlobCollection() {
    engine.blobPolicy().setPaused(hasBlobSuspects() || hasCorruptBlob());
  }

  private @Nullable String findCorruption(String name) throws RocksDBException {
    return name.endsWith(BlobFile.SUFFIX)
        ? engine.blobs().findCorruption(name)
        : SstVerifier.findCorruption(engine.fileAccess(), directory.resolve(name));
  }

  /// Reads a whole file and adds it to [#corrupt] if it is damaged or missing. Does nothing if the
  /// engine no longer has it. Throws FILE_CORRUPT if the damage affects the store's own metadata,
  /// of which there is no other copy.
  public void verify(String name) {
    if (name.equals(BlobFile.UNKNOWN_NAME)) {
      isBlobSearchWanted = true;
      updateBlobCollection();
      return;
    }
    var path = directory.resolve(name);
    try {
      var problem = corrupt.containsKey(name) ? null : findCorruption(name);
      var file = problem == null ? null : find(name);
      if (file == null) {
        return;
      }
      if (file.family() == ColumnFamily.RAFT
          && (METADATA.contains(file.range()) || !isMetadataReadable())) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            path + " holds the store's metadata and is corrupt: " + problem);
      }
      markers.mark(name);
      corrupt.put(name, file);
      updateCompactions();
      log.atError()
          .addKeyValue("file", path)
          .addKeyValue("problem", problem)
          .log("corrupt data file; its regions will be refetched if they have a healthy replica");
    } catch (RocksDBException e) {
      throw engine.errors().of("verify " + name, e);
    }
  }

  private boolean isMetadataReadable() {
    try {
      forEachMetadataPair((_, _) -> {});
      return true;
    } catch (CorruptDataException _) {
      return false;
    }
  }

  private void forEachMetadataPair(BiConsumer<byte[], byte[]> action) {
    try (var cursor = engine.cursor(ColumnFamily.RAFT, METADATA)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        action.accept(cursor.key(), cursor.value());
      }
    }
  }

  private static boolean hasMetadata(DataFile file) {
    return file.family() == ColumnFamily.RAFT && file.range().overlaps(METADATA);
  }

  /// Verifies the files that an earlier run has marked, which may have been restored since, and
  /// then allows compactions.
  void verifyMarked() {
    for (var name : markers.marked()) {
      verify(name);
      if (find(name) == null && !name.equals(BlobFile.UNKNOWN_NAME)) {
        // It was deleted with the data of a removed peer.
        markers.markRemoved(name);
      } else if (!corrupt.containsKey(name)) {
        markers.unmark(name);
      }
    }
    markedFilesVerified = true;
    updateCompactions();
  }

  private void updateCompactions() {
    updateBlobCollection();
    if (!markedFilesVerified) {
      // All are still paused, and any column family may have a marked file.
      return;
    }
    for (var family : ColumnFamily.values()) {
      engine.pauseCompactions(family, hasCorruptSst(family));
    }
  }

  /// Removes a corrupt file and deletes the data in its range, which must not be in use. Returns
  /// false if that needs the engine to be reopened; see [RepairableEngine#open].
  public boolean tryRemove(DataFile file) {
    if (hasMetadata(file)) {
      return false;
    }
    clearRange(file);
    if (checksRelaxed) {
      return false;
    }
    if (!file.isBlob()) {
      engine.deleteSstFilesIn(file.family(), file.range());
    }
    if (find(file.name()) != null) {
      return false;
    }
    forget(file);
    return true;
  }

  private void forget(DataFile file) {
    onRemoved(file);
    corrupt.remove(file.name());
    updateCompactions();
  }

  /// Without the file, the older values that it overwrites or deletes would be visible again.
  ///
  /// If the file has metadata, that is written again, so nothing else may write meanwhile.
  void clearRange(DataFile file) {
    try (var batch = engine.batch()) {
      batch.deleteRange(file.family(), file.range());
      if (hasMetadata(file)) {
        forEachMetadataPair((key, value) -> batch.put(ColumnFamily.RAFT, key, value));
      }
      engine.write(batch);
    }
    engine.flush();
    if (file.isBlob()) {
      // Drops the references, and with the last of them the file.
      var _ = engine.compaction(file.family(), file.range(), Compaction.Options.DEFAULT).run();
    }
  }

  void onRemoved(DataFile file) {
    markers.markRemoved(file.name());
    log.atWarn()
        .addKeyValue("file", directory.resolve(file.name()))
        .log("corrupt data file removed; check the disk");
  }
}
