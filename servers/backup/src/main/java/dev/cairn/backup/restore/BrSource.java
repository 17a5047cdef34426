package dev.cairn.backup.restore;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.net.revocation.RevokedKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kvproto.backup.File;
import org.jspecify.annotations.Nullable;

/// A backup of `br backup raw` or `br backup txn`. A part is a range that TiKV wrote files for;
/// empty ranges have none.
///
/// The caller keeps the storage open while it reads, and deletes the scratch directory.
public final class BrSource implements BackupSource {
  /// The stored raw keys of API V2.
  private static final KeyRange RAW_V2 =
      new KeyRange(StoredKeys.of(new byte[] {'r'}), StoredKeys.of(new byte[] {'s'}));

  private final BrMeta meta;
  private final BrFiles files;
  private final BrDataFile.Fetcher fetcher;
  private final boolean isRaw;
  private final RawFormat format;
  private final Map<KeyRange, Map<ColumnFamily, File>> filesByRange = new HashMap<>();
  private final List<KeyRange> extent;
  private final List<Part> parts;

  private BrSource(BrMeta meta, BrFiles files, Path scratch, @Nullable RawFormat given) {
    this.meta = meta;
    this.files = files;
    fetcher = new BrDataFile.Fetcher(files, scratch);
    isRaw = meta.kind() == BrMeta.Kind.RAW;
    meta.files().forEach(this::familyOf);
    var _ = checkFilesExist();
    format = BrFormats.of(meta, fetcher, given);
    extent = isRaw ? rawExtent() : transactionalExtent();
    meta.files().forEach(this::add);
    parts = checkedParts();
  }

  /// Throws [StorageException] if the backup is invalid, or not one that Cairn restores by itself.
  ///
  /// @param scratch an empty directory for the files that are being read
  /// @param format that of the cluster that was backed up; null to take it from the backup
  public static BrSource open(
      BrMeta meta, BrFiles files, Path scratch, @Nullable RawFormat format) {
    var obstacle = obstacle(meta);
    if (obstacle != null) {
      throw new StorageException(meta.location() + " holds " + obstacle);
    }
    return new BrSource(meta, files, scratch, format);
  }

  /// What the backup is, if [#open] refuses its kind; otherwise null.
  static @Nullable String obstacle(BrMeta meta) {
    return switch (meta.kind()) {
      case LOG ->
          "a log backup of BR, which Cairn cannot restore; take a backup with 'br backup' instead";
      case SQL ->
          "BR's backup of SQL tables, which TiDB must create; restore it with 'br restore' or SQL's RESTORE";
      case RAW, TXN ->
          meta.isIncremental()
              ? "an incremental backup of BR, which only BR restores; use BR, or take a full backup"
              : null;
    };
  }

  private ColumnFamily familyOf(File file) {
    var family = file.getCf().isEmpty() ? familyInName(file) : ColumnFamily.ofData(file.getCf());
    if (family == null || (!isRaw && family == ColumnFamily.LOCK)) {
      throw meta.invalid(BrMeta.nameOf(file) + " has no valid column family");
    }
    return family;
  }

  /// Early versions of TiKV give the column family only in the name.
  private static @Nullable ColumnFamily familyInName(File file) {
    return Stream.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE)
        .filter(family -> file.getName().endsWith("_" + family.familyName() + ".sst"))
        .findAny()
        .orElse(null);
  }

  private KeyRange storedRange(ByteString start, ByteString end) {
    var from = stored(start);
    var to = stored(end);
    if (!to.isEmpty() && from.compareTo(to) >= 0) {
      throw meta.invalid("it has a range whose start " + from + " is not before its end " + to);
    }
    if (isRaw && format == RawFormat.V2) {
      // An open end stops where the transactional keys begin.
      var range = new KeyRange(from, to);
      if (!range.overlaps(RAW_V2)) {
        throw meta.invalid("its range " + range + " has no raw keys of API V2");
      }
      return new KeyRange(
          RAW_V2.contains(from) ? from : RAW_V2.start(), RAW_V2.contains(to) ? to : RAW_V2.end());
    }
    return new KeyRange(from, to);
  }

  private Key stored(ByteString bound) {
    boolean isEncoded = !bound.isEmpty() && (!isRaw || format == RawFormat.V2);
    return isEncoded ? StoredKeys.of(bound.toByteArray()) : Key.of(bound.toByteArray());
  }

  private List<KeyRange> rawExtent() {
    return disjoint(
        meta.rawRanges().stream()
            .map(range -> storedRange(range.getStartKey(), range.getEndKey()))
            .distinct()
            .toList());
  }

  /// `br backup txn` reads the whole key space, but no raw keys.
  private List<KeyRange> transactionalExtent() {
    return format == RawFormat.V2
        ? List.of(new KeyRange(Key.EMPTY, RAW_V2.start()), new KeyRange(RAW_V2.end(), Key.EMPTY))
        : List.of(KeyRange.ALL);
  }

  private void add(File file) {
    var range = storedRange(file.getStartKey(), file.getEndKey());
    var family = familyOf(file);
    if (isRaw && extent.stream().noneMatch(backedUp -> backedUp.contains(range))) {
      throw meta.invalid(BrMeta.nameOf(file) + " is outside the range that was backed up");
    }
    if (isRaw && format == RawFormat.V2 && family != ColumnFamily.DEFAULT) {
      throw meta.invalid(BrMeta.nameOf(file) + " has a column family that API V2 does not allow");
    }
    var ofRange = filesByRange.computeIfAbsent(range, _ -> new EnumMap<>(ColumnFamily.class));
    if (ofRange.put(family, file) != null) {
      throw meta.invalid(BrMeta.nameOf(file) + " has the range of another file");
    }
  }

  private List<Part> checkedParts() {
    var checked = new ArrayList<Part>();
    for (var range : disjoint(List.copyOf(filesByRange.keySet()))) {
      var ofRange = filesOf(range);
      if (!isRaw && !ofRange.containsKey(ColumnFamily.WRITE)) {
        throw meta.invalid("it lists no write file for the range " + range);
      }
      checked.add(new Part(range, ofRange.values().stream().mapToLong(File::getTotalBytes).sum()));
    }
    return List.copyOf(checked);
  }

  /// Sorts the ranges, and throws if two overlap.
  private List<KeyRange> disjoint(List<KeyRange> ranges) {
    var sorted = ranges.stream().sorted(Comparator.comparing(KeyRange::start)).toList();
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i - 1).overlaps(sorted.get(i))) {
        throw meta.invalid(
            "its ranges %s and %s overlap".formatted(sorted.get(i - 1), sorted.get(i)));
      }
    }
    return sorted;
  }

  private Map<ColumnFamily, File> filesOf(KeyRange range) {
    return Invariant.present(filesByRange.get(range), "files of a part");
  }

  @Override
  public Origin origin() {
    // The same files give other values in another format.
    long digest = meta.digest() ^ format.code();
    return new Origin(meta.clusterId(), meta.backupTs(), meta.backupTs(), digest);
  }

  @Override
  public RawFormat rawFormat() {
    return format;
  }

  @Override
  public String formatAdvice() {
    return BackupSource.super.formatAdvice()
        + (!isRaw && format == RawFormat.V1
            ? ". BR labels transactional backups of API V2 as V1; for such a backup add --source-format v2"
            : "");
  }

  @Override
  public long timestamp() {
    return meta.backupTs();
  }

  @Override
  public List<KeyRange> extent() {
    return extent;
  }

  @Override
  public boolean coversTransactions() {
    return !isRaw;
  }

  @Override
  public RestoredDefinitions definitions() {
    return new RestoredDefinitions(
        false, List.of(), 0, List.of(), RevokedKeys.NONE, List.of(), List.of());
  }

  @Override
  public List<String> warnings() {
    var unknown = meta.message().getUnknownFields().asMap().keySet();
    return unknown.isEmpty()
        ? List.of()
        : List.of(BrMeta.NAME + " has the unknown fields " + unknown + ", which were ignored");
  }

  @Override
  public boolean checkFilesExist() {
    Set<String> listed;
    try {
      listed = Set.copyOf(files.storage().list(""));
    } catch (StorageException _) {
      return false;
    }
    var missing = meta.missingFrom(listed);
    if (!missing.isEmpty()) {
      throw meta.missing(missing);
    }
    return true;
  }

  @Override
  public List<Part> parts() {
    return parts;
  }

  @Override
  public void read(Part part, Consumer<List<BackupRecord>> sink) {
    var ofRange = filesOf(part.range());
    var reader = new BrRangeReader(fetcher, format, part.range(), ofRange);
    var chunker = new Chunker(sink);
    if (isRaw) {
      reader.readRaw(chunker);
    } else {
      var writeFile = Invariant.present(ofRange.get(ColumnFamily.WRITE), "write file of a part");
      reader.readTransactional(writeFile, chunker);
    }
    chunker.flush();
  }
}
