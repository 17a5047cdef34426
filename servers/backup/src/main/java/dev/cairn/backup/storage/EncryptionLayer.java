package dev.cairn.backup.storage;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encrypts the contents of objects, but not their names. Without a cipher, it passes them through
/// and refuses to read encrypted ones.
final class EncryptionLayer extends ForwardingStorage {
  private final @Nullable BackupCipher cipher;

  EncryptionLayer(ExternalStorage storage, @Nullable BackupCipher cipher) {
    super(storage);
    this.cipher = cipher;
  }

  @Override
  public void write(String name, byte[] data) {
    target().write(name, cipher == null ? data : cipher.encrypt(name, data));
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    target().writeChecked(name, cipher == null ? data : cipher.encrypt(name, data), check);
  }

  @Override
  public byte @Nullable [] read(String name) {
    byte[] object = target().read(name);
    if (object == null) {
      return null;
    }
    var where = name + " in " + location();
    if (cipher != null) {
      return cipher.decrypt(name, object, where);
    }
    if (BackupCipher.isEncrypted(object)) {
      throw new UnusableDataException(where + " is encrypted; --key-file is needed to read it");
    }
    return object;
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    target().forEachName(directory, action);
  }

  @Override
  public void prune(String directory) {
    target().prune(directory);
  }

  @Override
  public void close() {
    target().close();
  }
}
