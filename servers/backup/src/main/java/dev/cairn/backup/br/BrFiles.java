package dev.cairn.backup.br;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.DiskFileStream;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StreamingStorage;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Copies files between a backup and local scratch files, which are not encrypted with the backup's
/// key. The methods block, and throw [StorageException] if the storage or the disk fails.
/// Thread-safe.
public record BrFiles(StreamingStorage storage, BrCipher cipher, Disk disk) {
  private static final int CHUNK_BYTES = 256 << 10;

  /// A file as it is in the storage.
  ///
  /// @param sha256 of the stored bytes
  public record Stored(long size, ByteString sha256, ByteString iv) {}

  /// Is told of the progress of a transfer. It may wait to limit the rate, or throw to end it.
  public interface Pacer {
    /// Does not limit the transfer.
    Pacer NONE = _ -> {};

    /// Called for each chunk, of at most 256 KiB.
    void onTransfer(int bytes);
  }

  /// Decrypts the file `name` into `target`, which is not synced, and is deleted after a failure.
  /// Throws [UnusableDataException] if there is no such file.
  public Stored fetch(String name, ByteString iv, Path target, Pacer pacer) {
    var decryption = cipher.stream(iv);
    try (var content = storage.openStream(name)) {
      if (content == null) {
        throw new UnusableDataException(name + " is missing in " + storage.location());
      }
      var sha256 = Hashing.sha256().newHasher();
      long size = 0;
      try (var file = disk.openForWrite(target)) {
        file.truncate(0);
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int read = content.read(chunk); read >= 0; read = content.read(chunk)) {
          pacer.onTransfer(read);
          sha256.putBytes(chunk, 0, read);
          decryption.apply(chunk, 0, read);
          file.write(ByteBuffer.wrap(chunk, 0, read), size);
          size += read;
        }
      }
      return new Stored(size, ByteString.copyFrom(sha256.hash().asBytes()), iv);
    } catch (IOException e) {
      discard(target, e);
      throw new StorageException("cannot copy " + name + " to " + target + ": " + e, e);
    } catch (RuntimeException e) {
      discard(target, e);
      throw e;
    }
  }

  private void discard(Path target, Exception failure) {
    try {
      disk.delete(target);
    } catch (IOException cleanup) {
      failure.addSuppressed(cleanup);
    }
  }

  /// Encrypts `source` with a new initialization vector into the file `name`. The caller deletes
  /// `source`.
  public Stored upload(Path source, String name, Pacer pacer) {
    var iv = cipher.newIv();
    try (var plain = new DiskFileStream(disk, source)) {
      var content = new EncryptingStream(plain, cipher.stream(iv), pacer);
      storage.writeStream(name, content);
      return new Stored(content.size, ByteString.copyFrom(content.sha256.hash().asBytes()), iv);
    } catch (IOException e) {
      throw new StorageException("cannot read " + source + ": " + e, e);
    }
  }

  private static final class EncryptingStream extends StreamingStorage.BlockStream {
    private final InputStream plain;
    private final BrCipher.Stream encryption;
    private final Pacer pacer;
    private final Hasher sha256 = Hashing.sha256().newHasher();
    private long size;

    EncryptingStream(InputStream plain, BrCipher.Stream encryption, Pacer pacer) {
      this.plain = plain;
      this.encryption = encryption;
      this.pacer = pacer;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = plain.read(buffer, offset, Math.min(length, CHUNK_BYTES));
      if (read > 0) {
        pacer.onTransfer(read);
        encryption.apply(buffer, offset, read);
        sha256.putBytes(buffer, offset, read);
        size += read;
      }
      return read;
    }
  }
}
