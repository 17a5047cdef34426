package dev.cairn.engine.encryption;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import dev.cairn.engine.encryption.EncryptedPaths.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts or decrypts the files of a stopped server, one at a time. A synced copy replaces each
/// file atomically, and its header shows its form. So after a crash, a conversion in either
/// direction can continue.
final class FileConverter {
  private static final Logger log = LoggerFactory.getLogger(FileConverter.class);
  private static final String COPY = "converting.tmp";
  private static final int BUFFER_BYTES = 256 << 10;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  private final Disk stored;
  private final Disk encrypted;
  private final Clock clock;
  private final boolean encrypts;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  FileConverter(Env env, DataKeyRing keys, boolean encrypts) {
    this.stored = env.disk();
    this.encrypted = new EncryptedDisk(stored, keys, _ -> true);
    this.clock = env.clock();
    this.encrypts = encrypts;
  }

  /// Every file is durably in the wanted form when this returns.
  void convert(List<StoredFile> files) throws IOException {
    var directories =
        files.stream()
            .map(file -> Objects.requireNonNull(file.path().getParent()))
            .distinct()
            .toList();
    for (var directory : directories) {
      stored.delete(directory.resolve(COPY));
    }
    var pending =
        files.stream()
            .filter(file -> file.keyId().isPresent() != encrypts && !file.path().endsWith(COPY))
            .toList();
    long bytesLeft = pending.stream().mapToLong(StoredFile::bytes).sum();
    long nextReport = clock.monotonicNanos();
    for (var file : pending) {
      if (clock.monotonicNanos() - nextReport >= 0) {
        log.atInfo()
            .addKeyValue("bytes_left", bytesLeft)
            .log("{} the existing files before serving", encrypts ? "encrypting" : "decrypting");
        nextReport = clock.monotonicNanos() + REPORT_INTERVAL.toNanos();
      }
      replace(file.path());
      bytesLeft -= file.bytes();
    }
    for (var directory : directories) {
      stored.syncDirectory(directory);
    }
  }

  private void replace(Path path) throws IOException {
    var copy = path.resolveSibling(COPY);
    try (var source = (encrypts ? stored : encrypted).openForRead(path);
        var target = (encrypts ? encrypted : stored).openForWrite(copy)) {
      for (long at = 0; source.read(buffer.clear(), at) > 0; at += buffer.limit()) {
        target.write(buffer.flip(), at);
      }
      target.sync();
    } catch (IOException e) {
      throw new IOException("cannot convert " + path + " (the next start continues): " + e, e);
    }
    stored.rename(copy, path);
    // Otherwise a crash could leave the copy's name, which is used again, on this file.
    stored.syncDirectory(Objects.requireNonNull(path.getParent()));
  }
}
