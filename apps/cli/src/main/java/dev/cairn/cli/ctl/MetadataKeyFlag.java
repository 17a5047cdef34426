package dev.cairn.cli.ctl;

import dev.cairn.backup.storage.BackupCipher;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The key of a file of saved PD metadata, which is then encrypted like an object of a backup.
public final class MetadataKeyFlag {
  /// Authenticated in place of the file's name, which may change.
  private static final String OBJECT_NAME = "pd.meta";

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "File with an AES key of 64 hexadecimal digits that encrypts the metadata.")
  private @Nullable Path keyFile;

  boolean isGiven() {
    return keyFile != null;
  }

  byte[] encrypt(byte[] metadata) {
    return keyFile == null ? metadata : cipher(keyFile).encrypt(OBJECT_NAME, metadata);
  }

  /// Throws [CairnException] unless the key is that of `file`, or neither has one.
  public byte[] decrypt(byte[] content, Path file) {
    if (keyFile != null) {
      return cipher(keyFile).decrypt(OBJECT_NAME, content, file.toString());
    }
    if (BackupCipher.isEncrypted(content)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, file + " is encrypted; --key-file is needed to read it");
    }
    return content;
  }

  private static BackupCipher cipher(Path keyFile) {
    return BackupCipher.load(keyFile, SystemEnv.create().disk());
  }
}
