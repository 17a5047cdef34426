package dev.cairn.engine.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Env;
import org.rocksdb.RocksDB;

/// Allows [NativeEncryptedEnv] only where it is known to work, and tests it. Thread-safe.
public final class RocksEncryption {
  /// Before changing these, follow docs/internals/encryption.md.
  private static final String TESTED_VERSION = "11.8.1";

  private static final List<String> TESTED_LIBRARIES = List.of("librocksdbjni-linux64.so");

  private static final Map<DataKeyRing, Env> ENVS = new WeakHashMap<>();

  private RocksEncryption() {}

  /// Whether RocksDB's files can be encrypted on this platform.
  public static boolean isSupported() {
    return TESTED_LIBRARIES.contains(RocksLibrary.fileName());
  }

  /// Throws [CairnException] with CONFIG_INVALID unless [#isSupported].
  public static void checkPlatform() {
    checkLibrary(RocksLibrary.fileName(), TESTED_VERSION);
  }

  static void checkLibrary(String fileName, String version) {
    if (!TESTED_LIBRARIES.contains(fileName) || !version.equals(TESTED_VERSION)) {
      throw unavailable(
          "it needs RocksDB %s for Linux with glibc on x86-64, but this is %s %s"
              .formatted(TESTED_VERSION, fileName, version),
          null);
    }
  }

  static synchronized Env env(DataKeyRing keys) {
    return ENVS.computeIfAbsent(keys, RocksEncryption::createEnv);
  }

  private static Env createEnv(DataKeyRing keys) {
    RocksDB.loadLibrary();
    checkLibrary(RocksLibrary.fileName(), RocksDB.rocksdbVersion().toString());
    try {
      return NativeEncryptedEnv.create(keys);
    } catch (Throwable e) {
      throw unavailable(
          "RocksDB cannot be linked: " + Objects.requireNonNullElse(e.getCause(), e), e);
    }
  }

  /// Checks that RocksDB encrypts a file, that Java decrypts it, and that RocksDB reads what Java
  /// has encrypted. Throws [CairnException] otherwise.
  ///
  /// @param file is overwritten and deleted
  public static void selfTest(DataKeyRing keys, Path file) throws IOException {
    var stored = SystemEnv.create().disk();
    var disk = new EncryptedDisk(stored, keys, file::equals);
    var sample = "the self-test of encryption at rest".getBytes(ISO_8859_1);
    try {
      try (var writer = new BackupSstWriter(disk, file, Compression.NO, 0)) {
        writer.put(sample, sample);
        writer.finish();
      }
      require(!contains(WholeFiles.read(stored, file), sample), "RocksDB wrote plaintext");
      var decrypted = WholeFiles.read(disk, file);
      require(contains(decrypted, sample), "RocksDB's file cannot be decrypted");
      WholeFiles.write(disk, file, decrypted);
      try (var pairs = SortedPairs.open(disk, file)) {
        require(pairs.next() && Arrays.equals(pairs.value(), sample), "RocksDB read a wrong value");
      }
    } catch (CorruptionException e) {
      throw unavailable("its self-test failed: RocksDB cannot read an encrypted file", e);
    } finally {
      stored.delete(file);
    }
  }

  private static boolean contains(byte[] content, byte[] part) {
    return new String(content, ISO_8859_1).contains(new String(part, ISO_8859_1));
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw unavailable("its self-test failed: " + problem, null);
    }
  }

  private static CairnException unavailable(String reason, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "encryption at rest is not available: " + reason + "; use an encrypted file system instead",
        cause);
  }
}
