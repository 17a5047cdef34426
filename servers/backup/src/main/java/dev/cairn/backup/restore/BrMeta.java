package dev.cairn.backup.restore;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.format.BackupTotals;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Printable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kvproto.backup.BackupMeta;
import kvproto.backup.BackupMode;
import kvproto.backup.File;
import kvproto.backup.MetaFile;
import kvproto.backup.RawRange;
import org.jspecify.annotations.Nullable;

/// The manifest of a backup that TiKV's tool BR has written.
///
/// ```
/// backupmeta = BackupMeta | iv(16) encrypted(BackupMeta)      it has no checksum
/// meta file  = MetaFile | encrypted(MetaFile)                 its File has the IV, and the SHA-256
///                                                             of the plain bytes
/// ```
///
/// Version 0 lists the data files itself, and version 1 has an index of meta files.
public final class BrMeta {
  /// The name of the manifest in its storage.
  public static final String NAME = "backupmeta";

  /// BR writes this file first, and the manifest last.
  public static final String LOCK_NAME = "backup.lock";

  private static final int VERSION_MAX = 1;

  /// BR writes one level of meta files.
  private static final int INDEX_DEPTH_MAX = 4;

  /// Which command of BR has written it.
  public enum Kind {
    RAW,
    TXN,
    SQL,
    LOG
  }

  private final ExternalStorage storage;
  private final BrCipher cipher;
  private final BackupMeta meta;
  private final long digest;
  private final List<File> files;
  private final List<RawRange> rawRanges;

  private BrMeta(ExternalStorage storage, BrCipher cipher, BackupMeta meta, long digest) {
    this.storage = storage;
    this.cipher = cipher;
    this.meta = meta;
    this.digest = digest;
    checkHeader();
    var all = MetaFile.newBuilder();
    all.addAllDataFiles(meta.getFilesList()).addAllRawRanges(meta.getRawRangesList());
    collect(meta.getFileIndex(), 0, new HashSet<>(), all);
    collect(meta.getRawRangeIndex(), 0, new HashSet<>(), all);
    files = List.copyOf(all.getDataFilesList());
    rawRanges = List.copyOf(all.getRawRangesList());
    if (meta.getIsRawKv() && rawRanges.isEmpty()) {
      throw invalid(NAME + " has no raw range, so it is truncated or damaged");
    }
    for (var file : files) {
      if (file.getSize() < 0 || file.getTotalKvs() < 0 || file.getTotalBytes() < 0) {
        throw invalid(NAME + " has an impossible size for " + nameOf(file));
      }
    }
  }

  /// Throws [StorageException] unless `storage` has a readable manifest.
  public static BrMeta read(ExternalStorage storage, BrCipher cipher) {
    byte[] stored = storage.read(NAME);
    if (stored == null) {
      throw new StorageException(
          "there is no complete backup of BR in %s: %s is missing, which BR writes last"
              .formatted(storage.location(), NAME));
    }
    byte[] plain = decrypt(stored, cipher);
    var meta = parse(plain);
    if (meta == null) {
      throw new UnusableDataException(
          NAME + " in " + storage.location() + " " + whyUnreadable(stored, cipher));
    }
    return new BrMeta(storage, cipher, meta, Hashing.sha256().hashBytes(plain).asLong());
  }

  private static byte[] decrypt(byte[] stored, BrCipher cipher) {
    if (cipher.isPlaintext() || stored.length < BrCipher.IV_BYTES) {
      return stored;
    }
    return cipher.apply(
        ByteString.copyFrom(stored, 0, BrCipher.IV_BYTES),
        Arrays.copyOfRange(stored, BrCipher.IV_BYTES, stored.length));
  }

  /// Random bytes can be valid protobuf, but hardly with a cluster id or a cluster version.
  private static @Nullable BackupMeta parse(byte[] bytes) {
    try {
      var meta = BackupMeta.parseFrom(bytes);
      return meta.getClusterId() == 0 && meta.getClusterVersion().isEmpty() ? null : meta;
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }

  private static String whyUnreadable(byte[] stored, BrCipher cipher) {
    if (cipher.isPlaintext()) {
      return "is damaged or encrypted; if BR encrypted the backup, give its key with --crypter.key-file";
    }
    return parse(stored) == null
        ? "is damaged, or encrypted with another key"
        : "is not encrypted, but a key was given";
  }

  private void checkHeader() {
    if (meta.getVersion() < 0 || meta.getVersion() > VERSION_MAX) {
      throw invalid(
          NAME + " has version " + meta.getVersion() + ", which this release cannot read");
    }
    if (meta.getMode() != BackupMode.SCAN) {
      throw invalid("it is a copy of TiKV's engine files, which Cairn cannot read");
    }
    // These fields follow the list of files, so they show that none of it is cut off.
    boolean isWhole =
        switch (kind()) {
          case RAW, LOG -> true;
          case SQL -> meta.getEndVersion() > 0;
          case TXN ->
              meta.getEndVersion() > 0 && (meta.getIsTxnKv() || !meta.getBrVersion().isEmpty());
        };
    if (!isWhole) {
      throw invalid(NAME + " is truncated or damaged");
    }
  }

  private void collect(MetaFile index, int depth, Set<String> seen, MetaFile.Builder all) {
    all.addAllDataFiles(index.getDataFilesList()).addAllRawRanges(index.getRawRangesList());
    for (var child : index.getMetaFilesList()) {
      if (depth == INDEX_DEPTH_MAX || !seen.add(child.getName())) {
        throw invalid(nameOf(child) + " is listed twice or nested too deeply");
      }
      collect(readMetaFile(child), depth + 1, seen, all);
    }
  }

  private MetaFile readMetaFile(File file) {
    byte[] stored = storage.read(file.getName());
    if (stored == null) {
      throw invalid(nameOf(file) + " is missing");
    }
    byte[] plain = stored.length == 0 ? stored : cipher.apply(file.getCipherIv(), stored);
    byte[] sha256 = Hashing.sha256().hashBytes(plain).asBytes();
    if (!Arrays.equals(sha256, file.getSha256().toByteArray())) {
      throw invalid(nameOf(file) + " is truncated or altered: its SHA-256 is not the listed one");
    }
    try {
      return MetaFile.parseFrom(plain);
    } catch (InvalidProtocolBufferException e) {
      throw invalid(nameOf(file) + " is not a meta file: " + e.getMessage());
    }
  }

  /// The first versions of `br backup txn` do not mark their backups, which have no schemas.
  public Kind kind() {
    if (meta.getIsRawKv()) {
      return Kind.RAW;
    }
    if (meta.getStartVersion() != 0 && meta.getEndVersion() == 0) {
      return Kind.LOG;
    }
    boolean hasSchemas =
        meta.getSchemasCount() > 0
            || meta.getSchemaIndex().getSerializedSize() > 0
            || !meta.getNewCollationsEnabled().isEmpty();
    return hasSchemas && !meta.getIsTxnKv() ? Kind.SQL : Kind.TXN;
  }

  /// Whether it has only the changes after an earlier backup.
  public boolean isIncremental() {
    return meta.getStartVersion() != 0 && meta.getEndVersion() != 0;
  }

  public long clusterId() {
    return meta.getClusterId();
  }

  /// 0 for a raw backup.
  public long backupTs() {
    return meta.getEndVersion();
  }

  /// The numbers that the manifest lists. A segment is a range with its files.
  public BackupTotals totals() {
    long pairs = files.stream().mapToLong(File::getTotalKvs).sum();
    return new BackupTotals(
        (int) files.stream().map(File::getStartKey).distinct().count(),
        files.size(),
        meta.getIsRawKv() ? 0 : pairs,
        meta.getIsRawKv() ? pairs : 0,
        files.stream().mapToLong(File::getTotalBytes).sum(),
        files.stream().mapToLong(File::getSize).sum());
  }

  /// The data files that a listing of the storage lacks.
  List<File> missingFrom(Set<String> listed) {
    var missing = new ArrayList<>(files);
    missing.removeIf(file -> listed.contains(file.getName()));
    return missing;
  }

  /// The error for files that are not in the storage.
  UnusableDataException missing(List<File> missing) {
    return invalid(
        "%s is missing (%d of %d files are). With local://, each TiKV writes to its own disk; copy the files of all of them into one directory"
            .formatted(nameOf(missing.getFirst()), missing.size(), files.size()));
  }

  BackupMeta message() {
    return meta;
  }

  /// Identifies the backup.
  long digest() {
    return digest;
  }

  List<File> files() {
    return files;
  }

  List<RawRange> rawRanges() {
    return rawRanges;
  }

  String location() {
    return storage.location();
  }

  UnusableDataException invalid(String reason) {
    return new UnusableDataException("cannot use BR's backup in " + location() + ": " + reason);
  }

  /// The name comes from the backup, and goes to a terminal.
  static String nameOf(File file) {
    return Printable.of(file.getName().getBytes(StandardCharsets.UTF_8));
  }
}
