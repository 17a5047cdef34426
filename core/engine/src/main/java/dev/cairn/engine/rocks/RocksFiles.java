package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;

/// How RocksDB and Java access the same files: both as they are, or both encrypted.
///
/// @param keys null without encryption
record RocksFiles(@Nullable DataKeyRing keys) {
  static final RocksFiles PLAINTEXT = new RocksFiles(null);

  /// Encrypted if `disk` encrypts `path`.
  static RocksFiles of(Disk disk, Path path) {
    return new RocksFiles(EncryptedDisk.keysOf(disk, path));
  }

  Env env() {
    return keys == null ? Env.getDefault() : RocksEncryption.env(keys);
  }

  /// RocksDB does not encrypt its `LOG`, in which warnings and errors can quote keys.
  void configure(DBOptions database) {
    database.setEnv(env());
    if (keys != null) {
      database.setInfoLogLevel(InfoLogLevel.HEADER_LEVEL);
    }
  }

  /// Default options with that Env, for reading or writing a single SST file. The caller closes
  /// them.
  Options newOptions() {
    return new Options().setEnv(env());
  }

  /// The real disk, which RocksDB always uses.
  Disk disk() {
    var system = SystemEnv.create().disk();
    return keys == null ? system : new EncryptedDisk(system, keys, _ -> true);
  }
}
