package dev.cairn.server.feature.importer.download;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.base.env.Env;
import dev.cairn.engine.rocks.BackupSstReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.SSTMeta;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Local copies of backup files, decrypted and verified but still compressed. The downloads of one
/// restore share a copy, since a file may overlap several Regions.
///
/// A copy that is not in use may be deleted at any time, and is then fetched again. Thread-safe.
final class FetchedFiles {
  private static final Logger log = LoggerFactory.getLogger(FetchedFiles.class);

  private static final long KEPT_BYTES_MAX = 2L << 30;
  private static final int KEPT_FILES_MAX = 4096;

  /// The copies take at most this fraction of the free disk space.
  private static final int FREE_SPACE_SHARES = 8;

  private static final Duration RETENTION = Duration.ofMinutes(5);

  private final Env env;
  private final Path directory;
  private final BooleanSupplier hasDiskSpace;
  private final DownloadLimiter limiter;

  /// The least recently used is first.
  private final Map<DownloadRequest, Copy> copies = new LinkedHashMap<>(16, 0.75f, true);

  private long nextNumber;

  /// The counters are guarded by the cache's lock, and fetching by the copy's.
  private static final class Copy {
    private final Path path;
    private volatile BrFiles.@Nullable Stored stored;
    private int users;
    private long usedNanos;

    Copy(Path path) {
      this.path = path;
    }

    long size() {
      var fetched = stored;
      return fetched == null ? 0 : fetched.size();
    }
  }

  /// An open copy, which stays until this is closed.
  ///
  /// @param sha256 of the file in the storage
  record OpenFile(BackupSstReader reader, ByteString sha256, Runnable release)
      implements AutoCloseable {
    @Override
    public void close() {
      reader.close();
      release.run();
    }
  }

  FetchedFiles(Env env, Path directory, BooleanSupplier hasDiskSpace, DownloadLimiter limiter) {
    this.env = env;
    this.directory = directory;
    this.hasDiskSpace = hasDiskSpace;
    this.limiter = limiter;
  }

  /// Opens the file that `request` names, and blocks while it is fetched.
  OpenFile open(DownloadRequest request, CallWaiter call) {
    var copy = acquire(source(request));
    try {
      BrFiles.Stored stored;
      synchronized (copy) {
        stored = copy.stored;
        if (stored == null) {
          stored = fetch(request, copy.path, call);
          copy.stored = stored;
        }
      }
      evict();
      var reader = BackupSstReader.open(env.disk(), copy.path);
      return new OpenFile(reader, stored.sha256(), () -> release(copy));
    } catch (RuntimeException e) {
      release(copy);
      throw e;
    }
  }

  /// The fields that determine a copy. The cache id names the restore; without one nothing is
  /// shared, because the file may have been replaced since an earlier restore.
  private static DownloadRequest source(DownloadRequest request) {
    var sst = request.getSst();
    return DownloadRequest.newBuilder()
        .setStorageCacheId(request.getStorageCacheId())
        .setStorageBackend(request.getStorageBackend())
        .setName(request.getName())
        .setCipherInfo(request.getCipherInfo())
        .setSst(
            SSTMeta.newBuilder()
                .setUuid(request.getStorageCacheId().isEmpty() ? sst.getUuid() : ByteString.EMPTY)
                .setLength(sst.getLength())
                .setCipherIv(sst.getCipherIv()))
        .build();
  }

  private synchronized Copy acquire(DownloadRequest source) {
    var copy =
        copies.computeIfAbsent(source, _ -> new Copy(directory.resolve(nextNumber++ + ".sst")));
    copy.users++;
    return copy;
  }

  private synchronized void release(Copy copy) {
    copy.users--;
    copy.usedNanos = env.clock().monotonicNanos();
    if (copy.users == 0 && copy.stored == null) {
      copies.values().remove(copy);
    }
  }

  private BrFiles.Stored fetch(DownloadRequest request, Path path, CallWaiter call) {
    call.checkActive();
    var cipher = BrCipher.of(request.getCipherInfo());
    var sst = request.getSst();
    BrFiles.Stored stored;
    try (var storage =
        BrStorages.open(request.getStorageBackend(), env, OutageWait.forJob(call::pause))) {
      BrFiles.Pacer pacer =
          bytes -> {
            checkDiskSpace();
            limiter.acquire(bytes, call);
          };
      stored =
          new BrFiles(storage, cipher, env.disk())
              .fetch(request.getName(), sst.getCipherIv(), path, pacer);
    }
    try {
      if (sst.getLength() != 0 && sst.getLength() != stored.size()) {
        throw new RefusedException(
            "it has %d bytes, but the backup records %s"
                .formatted(stored.size(), Long.toUnsignedString(sst.getLength())));
      }
      try (var reader = BackupSstReader.open(env.disk(), path)) {
        reader.verifyChecksums();
      }
      return stored;
    } catch (RuntimeException e) {
      delete(path);
      throw e;
    }
  }

  private void checkDiskSpace() {
    if (!hasDiskSpace.getAsBoolean()) {
      throw new RefusedException("free disk space is below storage.reserve-space");
    }
  }

  /// Deletes the unused copies that are old or beyond the limits.
  void evict() {
    takeEvicted(keptBytesMax()).forEach(this::delete);
  }

  private long keptBytesMax() {
    try {
      return hasDiskSpace.getAsBoolean()
          ? Math.min(KEPT_BYTES_MAX, env.disk().usableBytes(directory) / FREE_SPACE_SHARES)
          : 0;
    } catch (IOException _) {
      return 0;
    }
  }

  private synchronized List<Path> takeEvicted(long bytesMax) {
    long now = env.clock().monotonicNanos();
    long bytes = copies.values().stream().mapToLong(Copy::size).sum();
    var evicted = new ArrayList<Path>();
    for (var all = copies.values().iterator(); all.hasNext(); ) {
      var copy = all.next();
      boolean isBeyondLimits = bytes > bytesMax || copies.size() > KEPT_FILES_MAX;
      if (copy.users == 0 && (isBeyondLimits || now - copy.usedNanos > RETENTION.toNanos())) {
        all.remove();
        bytes -= copy.size();
        evicted.add(copy.path);
      }
    }
    return evicted;
  }

  private void delete(Path path) {
    try {
      env.disk().delete(path);
    } catch (IOException failed) {
      log.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("reason", failed)
          .log("cannot delete a downloaded file; it will be deleted at the next start");
    }
  }
}
