package dev.cairn.backup.storage;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encrypts the contents of objects, but not their names. Without a cipher, it passes them through
/// and refuses to read encrypted ones.
record EncryptionLayer(ExternalStorage storage, @Nullable BackupCipher cipher)
    implements ExternalStorage {
  @Override
  public void write(String name, byte[] data) {
    storage.write(name, cipher == null ? data : cipher.encrypt(name, data));
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    storage.writeChecked(name, cipher == null ? data : cipher.encrypt(name, data), check);
  }

  @Override
  public byte @Nullable [] read(String name) {
    byte[] object = storage.read(name);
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
  public List<String> list(String directory) {
    return storage.list(directory);
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    storage.forEachName(directory, action);
  }

  @Override
  public void delete(String name) {
    storage.delete(name);
  }

  @Override
  public void prune(String directory) {
    storage.prune(directory);
  }

  @Override
  public String location() {
    return storage.location();
  }

  @Override
  public void close() {
    storage.close();
  }
}
