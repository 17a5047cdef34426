package dev.cairn.backup.restore;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.engine.rocks.BackupSstReader;
import dev.cairn.engine.rocks.InvalidSstException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.backup.File;

/// A local copy of one SST file of BR's backup, which has the size and the SHA-256 that the
/// manifest lists. Closing deletes the copy. Not thread-safe.
final class BrDataFile implements AutoCloseable {
  private final Fetcher fetcher;
  private final File listed;
  private final Path copy;
  private final BackupSstReader reader;
  private long pairs;
  private long bytes;
  private long crc64xor;

  /// Copies files into a scratch directory. Thread-safe.
  static final class Fetcher {
    private final BrFiles files;
    private final Path scratch;
    private final AtomicLong copies = new AtomicLong();

    Fetcher(BrFiles files, Path scratch) {
      this.files = files;
      this.scratch = scratch;
    }

    BrDataFile open(File listed) {
      var copy = scratch.resolve(copies.incrementAndGet() + ".sst");
      try {
        var stored = files.fetch(listed.getName(), listed.getCipherIv(), copy, BrFiles.Pacer.NONE);
        // Early versions of TiKV list no size.
        if (listed.getSize() != 0 && stored.size() != listed.getSize()) {
          throw invalid(
              listed,
              "it is truncated or altered: it has %d bytes instead of %d"
                  .formatted(stored.size(), listed.getSize()));
        }
        if (!stored.sha256().equals(listed.getSha256())) {
          throw invalid(listed, "it is altered: its SHA-256 is not the listed one");
        }
        return new BrDataFile(this, listed, copy, BackupSstReader.open(files.disk(), copy));
      } catch (RuntimeException e) {
        delete(copy);
        throw e instanceof InvalidSstException ? invalid(listed, e) : e;
      }
    }

    private void delete(Path copy) {
      try {
        if (files.disk().exists(copy)) {
          files.disk().delete(copy);
        }
      } catch (IOException e) {
        throw new StorageException("cannot delete " + copy + ": " + e, e);
      }
    }

    private UnusableDataException invalid(File listed, String reason) {
      return new UnusableDataException(describe(listed) + reason);
    }

    private UnusableDataException invalid(File listed, RuntimeException cause) {
      return new UnusableDataException(describe(listed) + cause.getMessage(), cause);
    }

    private String describe(File listed) {
      return "cannot use " + BrMeta.nameOf(listed) + " in " + files.storage().location() + ": ";
    }
  }

  private BrDataFile(Fetcher fetcher, File listed, Path copy, BackupSstReader reader) {
    this.fetcher = fetcher;
    this.listed = listed;
    this.copy = copy;
    this.reader = reader;
  }

  BackupSstReader.Properties properties() {
    return reader.properties();
  }

  /// The bytes of all keys and values as TiKV stores them, without the `z` of each key.
  long storedBytes() {
    return properties().pairBytes() - properties().pairs();
  }

  /// Moves to the next pair. Must not be called after it has returned false.
  boolean next() {
    try {
      return reader.next();
    } catch (InvalidSstException e) {
      throw invalid(e);
    }
  }

  byte[] key() {
    return reader.key();
  }

  byte[] value() {
    return reader.value();
  }

  /// Adds a pair to the sums that [#checkSums] compares.
  void count(byte[] key, byte[] value) {
    pairs++;
    bytes += (long) key.length + value.length;
    if (listed.getCrc64Xor() != 0) {
      var crc = new Crc64();
      crc.update(key);
      crc.update(value);
      crc64xor ^= crc.value();
    }
  }

  /// Throws unless the counted pairs are those that the manifest lists. TiKV 5 lists no CRC for raw
  /// pairs.
  void checkSums() {
    if (pairs != listed.getTotalKvs() || bytes != listed.getTotalBytes()) {
      throw invalid(
          "it has %d pairs of %d bytes, but the manifest lists %d of %d bytes"
              .formatted(pairs, bytes, listed.getTotalKvs(), listed.getTotalBytes()));
    }
    if (crc64xor != listed.getCrc64Xor()) {
      throw invalid("its pairs do not have the checksum (crc64xor) that the manifest lists");
    }
  }

  UnusableDataException invalid(String reason) {
    return fetcher.invalid(listed, reason);
  }

  UnusableDataException invalid(RuntimeException cause) {
    return fetcher.invalid(listed, cause);
  }

  @Override
  public void close() {
    reader.close();
    fetcher.delete(copy);
  }
}
