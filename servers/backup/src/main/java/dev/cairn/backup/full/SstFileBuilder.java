package dev.cairn.backup.full;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.BackupSstWriter;
import java.nio.file.Path;
import kvproto.backup.File;

/// Builds one of BR's files on the local disk, and sums up its pairs. A failure of that disk is a
/// [StorageException], so that it fails the backup and not the store. Not thread-safe.
final class SstFileBuilder implements AutoCloseable {
  private final SstScratch scratch;
  private final String name;
  private final ColumnFamily family;
  private final Path path;
  private final BackupSstWriter writer;
  private long crc64xor;
  private long pairs;
  private long bytes;

  /// BR takes the column family from the end of the name, and pairs files by the rest.
  SstFileBuilder(SstScratch scratch, SstSpec spec, String namePrefix, ColumnFamily family) {
    this.scratch = scratch;
    this.name = namePrefix + "_" + family.familyName() + ".sst";
    this.family = family;
    this.path = scratch.pathOf(name);
    try {
      this.writer = new BackupSstWriter(scratch.disk(), path, spec.compression(), spec.level());
    } catch (CairnException e) {
      throw failure(e);
    }
  }

  void put(byte[] fileKey, byte[] fileValue) {
    try {
      writer.put(fileKey, fileValue);
    } catch (CairnException e) {
      throw failure(e);
    }
  }

  /// Adds a client's key and value to the file's totals.
  void count(byte[] key, byte[] value) {
    var crc = new Crc64();
    crc.update(key);
    crc.update(value);
    crc64xor ^= crc.value();
    pairs++;
    bytes += (long) key.length + value.length;
  }

  /// Returns the file's description, without its range and versions.
  File.Builder upload(BrFiles files, BrFiles.Pacer pacer) {
    try {
      writer.finish();
    } catch (CairnException e) {
      throw failure(e);
    }
    var stored = files.upload(path, name, pacer);
    return File.newBuilder()
        .setName(name)
        .setCf(family.familyName())
        .setSize(stored.size())
        .setSha256(stored.sha256())
        .setCipherIv(stored.iv())
        .setCrc64Xor(crc64xor)
        .setTotalKvs(pairs)
        .setTotalBytes(bytes);
  }

  private static StorageException failure(CairnException cause) {
    return new StorageException(
        "cannot build a backup file on the store's disk: " + cause.getMessage(), cause);
  }

  @Override
  public void close() {
    writer.close();
    scratch.delete(path);
  }
}
