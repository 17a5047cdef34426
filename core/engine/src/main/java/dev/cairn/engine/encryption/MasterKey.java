package dev.cairn.engine.encryption;

import dev.cairn.base.encryption.MasterKeyFile;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import javax.crypto.spec.SecretKeySpec;

/// The AES-256 key that encrypts the file of data keys. The factories throw [CairnException] with
/// CONFIG_INVALID.
///
/// @param name `file:FINGERPRINT` or `kms:KEY-ID`, which is not secret
/// @param kmsCiphertext the key as KMS has encrypted it, in Base64; empty for a key from a file
/// @param kmsKeyArn the key in KMS that decrypts it; empty for a key from a file
/// @param hasAliasMoved whether the name is an alias that now stands for another key than that
record MasterKey(
    String name,
    SecretKeySpec secret,
    String kmsCiphertext,
    String kmsKeyArn,
    boolean hasAliasMoved) {
  /// The key for a new file of data keys.
  static MasterKey create(Disk disk, MasterKeySettings settings) {
    return settings.isKms() ? new AwsKms(settings).generate() : read(disk, settings.path());
  }

  /// The key that `settings` give for an existing file of data keys. It may be the wrong one.
  static MasterKey load(Disk disk, MasterKeySettings settings, String kmsCiphertext) {
    if (!settings.isKms()) {
      return read(disk, settings.path());
    }
    if (kmsCiphertext.isEmpty()) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "a key in KMS is the wrong key");
    }
    return new AwsKms(settings).decrypt(kmsCiphertext);
  }

  private static MasterKey read(Disk disk, String path) {
    var content = new byte[MasterKeyFile.BYTES_MAX + 1];
    try (var file = disk.openForRead(Path.of(path))) {
      int length = file.read(ByteBuffer.wrap(content), 0);
      var key = MasterKeyFile.parse(Arrays.copyOf(content, length), path);
      return new MasterKey(
          "file:" + MasterKeyFile.fingerprint(key), new SecretKeySpec(key, "AES"), "", "", false);
    } catch (IOException | InvalidPathException e) {
      var reason =
          switch (e) {
            case NoSuchFileException _ -> "it does not exist";
            case AccessDeniedException _ -> "permission denied";
            default -> e.getMessage();
          };
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot read the master key file " + path + ": " + reason, e);
    }
  }

  @Override
  public String toString() {
    return name.endsWith(kmsKeyArn) ? name : name + " (" + kmsKeyArn + ")";
  }
}
