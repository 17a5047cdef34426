package dev.cairn.engine.cipher;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.ForwardingDisk;
import dev.cairn.base.error.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A disk on which some paths are [EncryptedFile]s. It must be the outermost wrapper, because
/// RocksDB's options take their keys from it.
public final class EncryptedDisk extends ForwardingDisk {
  private final Disk stored;
  private final DataKeyRing keys;
  private final Predicate<Path> isEncrypted;

  public EncryptedDisk(Disk stored, DataKeyRing keys, Predicate<Path> isEncrypted) {
    super(stored);
    this.stored = stored;
    this.keys = keys;
    this.isEncrypted = isEncrypted;
  }

  /// The keys with which `disk` encrypts `path`, or null if it does not.
  public static @Nullable DataKeyRing keysOf(Disk disk, Path path) {
    return disk instanceof EncryptedDisk encrypted && encrypted.isEncrypted.test(path)
        ? encrypted.keys
        : null;
  }

  @Override
  public Disk.File openForRead(Path path) throws IOException {
    return view(path, stored.openForRead(path));
  }

  @Override
  public Disk.File openForWrite(Path path) throws IOException {
    return view(path, stored.openForWrite(path));
  }

  private Disk.File view(Path path, Disk.File file) throws IOException {
    return isEncrypted.test(path) ? new EncryptedFile(path, file, keys) : file;
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    checkSameFormat(from, to);
    stored.rename(from, to);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    checkSameFormat(existing, link);
    stored.link(existing, link);
  }

  private void checkSameFormat(Path from, Path to) {
    Invariant.check(
        isEncrypted.test(from) == isEncrypted.test(to),
        () -> "only one of " + from + " and " + to + " is encrypted");
  }
}
