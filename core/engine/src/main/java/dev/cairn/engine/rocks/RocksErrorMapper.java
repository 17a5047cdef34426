package dev.cairn.engine.rocks;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.CorruptDataException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Maps RocksDB errors to [CairnException]s, and remembers the first write failure, after which all
/// writes are rejected. Thread-safe.
final class RocksErrorMapper {
  private static final Pattern FILE =
      Pattern.compile("\\b(\\d{6,}\\.(?:sst|log)|MANIFEST-\\d+|CURRENT)\\b");
  private static final Pattern DATA_FILE = Pattern.compile("\\b\\d{6,}\\.(?:sst|blob)\\b");
  private static final Pattern BLOB_ERROR =
      Pattern.compile("\\b[Bb]lob\\b|Column family ID mismatch");
  private static final Pattern OFFSET = Pattern.compile("\\boffset:? (\\d+)");

  private final Path directory;
  private final AtomicReference<@Nullable CairnException> firstWriteFailure =
      new AtomicReference<>();

  private final boolean tracksFiles;
  private final Set<String> suspects = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String unopenableFile;

  RocksErrorMapper(Path directory) {
    this(directory, false);
  }

  /// @param tracksFiles whether corrupt data files are collected for [#takeSuspects] and reported
  ///   as [CorruptDataException]
  RocksErrorMapper(Path directory, boolean tracksFiles) {
    this.directory = directory;
    this.tracksFiles = tracksFiles;
  }

  /// Whether the error is about the content or existence of a file, and not about the disk.
  static boolean isCorruptOrMissing(RocksDBException error) {
    var status = error.getStatus();
    return (status != null && status.getCode() == Status.Code.Corruption)
        || String.valueOf(error.getMessage()).contains("No such file or directory");
  }

  /// Attributes to this file the corruption errors that name none, as for a damaged properties
  /// block.
  void setUnopenableFile(String name) {
    unopenableFile = name;
  }

  /// The names of the data files that operations have failed on since the last call.
  List<String> takeSuspects() {
    var taken = List.copyOf(suspects);
    taken.forEach(suspects::remove);
    return taken;
  }

  /// Maps the failure of an operation that does not modify the engine.
  CairnException of(String action, RocksDBException cause) {
    var message = String.valueOf(cause.getMessage());
    var name = dataFileOf(message);
    if (tracksFiles && isCorruptOrMissing(cause) && name != null) {
      suspects.add(name);
      return new CorruptDataException(name, formatMessage(action, message), cause);
    }
    return of(action, cause.getStatus(), message, cause);
  }

  private @Nullable String dataFileOf(String message) {
    var file = DATA_FILE.matcher(message);
    if (file.find()) {
      return file.group();
    }
    boolean isAboutBlob = BLOB_ERROR.matcher(message.replace(directory.toString(), "")).find();
    return isAboutBlob ? BlobFile.UNKNOWN_NAME : unopenableFile;
  }

  /// Maps a write failure, and remembers it if it is the first.
  CairnException ofWrite(String action, RocksDBException cause) {
    CairnException failure = of(action, cause);
    if (failure instanceof CorruptDataException) {
      // Unlike after a read, the caller cannot continue.
      failure =
          new CairnException(
              ErrorCode.FILE_CORRUPT,
              formatMessage(action, String.valueOf(cause.getMessage())),
              failure);
    }
    recordWriteFailure(failure);
    return failure;
  }

  /// Maps a failure to read an external SST file. The engine is unchanged.
  CairnException ofExternalFile(Path file, RocksDBException cause) {
    CairnException failure =
        of("ingest " + file, cause.getStatus(), String.valueOf(cause.getMessage()), cause);
    if (failure.code() == ErrorCode.FILE_CORRUPT || failure.code() == ErrorCode.BUG) {
      return new CorruptionException(
          file, offset(cause), String.valueOf(cause.getMessage()), cause);
    }
    return failure;
  }

  private static long offset(RocksDBException cause) {
    var offset = OFFSET.matcher(String.valueOf(cause.getMessage()));
    return offset.find() ? Long.parseLong(offset.group(1)) : 0;
  }

  /// Throws if a write has failed before.
  void checkNoWriteFailure() {
    CairnException first = firstWriteFailure.get();
    if (first != null) {
      throw new CairnException(
          first.code(),
          "the engine in " + directory + " rejects writes after an earlier write failure",
          first);
    }
  }

  private void recordWriteFailure(CairnException failure) {
    firstWriteFailure.compareAndSet(null, failure);
  }

  private CairnException of(
      String action, @Nullable Status status, String message, @Nullable Throwable cause) {
    if (status == null) {
      return new CairnException(ErrorCode.BUG, formatMessage(action, message), cause);
    }
    return switch (status.getCode()) {
      case Corruption -> corruption(action, message, cause);
      case IOError -> {
        if (status.getSubCode() == Status.SubCode.NoSpace) {
          yield new CairnException(ErrorCode.DISK_FULL, formatMessage(action, message), cause);
        }
        if (message.contains("/LOCK")) {
          yield new CairnException(
              ErrorCode.DATA_DIR_IN_USE, directory + " is in use by another process", cause);
        }
        yield new CairnException(ErrorCode.DISK_FAILED, formatMessage(action, message), cause);
      }
      case Ok,
          NotFound,
          NotSupported,
          InvalidArgument,
          MergeInProgress,
          Incomplete,
          ShutdownInProgress,
          TimedOut,
          Aborted,
          Busy,
          Expired,
          TryAgain,
          Undefined ->
          new CairnException(ErrorCode.BUG, formatMessage(action, message), cause);
    };
  }

  private CairnException corruption(String action, String message, @Nullable Throwable cause) {
    var file = FILE.matcher(message);
    var offset = OFFSET.matcher(message);
    if (file.find() && offset.find()) {
      return new CorruptionException(
          directory.resolve(file.group(1)), Long.parseLong(offset.group(1)), message, cause);
    }
    return new CairnException(ErrorCode.FILE_CORRUPT, formatMessage(action, message), cause);
  }

  private String formatMessage(String action, String message) {
    return "could not " + action + " in " + directory + ": " + message;
  }
}
