package dev.cairn.backup.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.base.bytes.Crc32c;
import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts objects with AES-256-GCM. Thread-safe.
///
/// ```
/// object = "CAIRNENC" version(1) keyId(8) nonce(12) crc32c(4) ciphertext tag(16)
/// ```
///
/// `keyId` is the start of the HMAC-SHA256 of `cairn backup key id` under the key. The checksum
/// covers `version` to `nonce`, which tells a damaged header from a wrong key. The associated data
/// is the header followed by the object's name, so one object cannot stand in for another.
public final class BackupCipher {
  private static final byte[] MAGIC = "CAIRNENC".getBytes(US_ASCII);
  private static final byte VERSION = 1;
  private static final int KEY_ID_BYTES = 8;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int VERSION_AT = MAGIC.length;
  private static final int KEY_ID_AT = VERSION_AT + 1;
  private static final int NONCE_AT = KEY_ID_AT + KEY_ID_BYTES;
  private static final int CHECKSUM_AT = NONCE_AT + NONCE_BYTES;
  private static final int HEADER_BYTES = CHECKSUM_AT + Integer.BYTES;
  private static final int KEY_FILE_BYTES_MAX = 128;

  /// Not `RandomSource`, which may be seeded: a repeated nonce breaks GCM.
  private final SecureRandom nonces = new SecureRandom();

  private final SecretKeySpec key;
  private final byte[] keyId;
  private final Path keyFile;

  private BackupCipher(byte[] key, Path keyFile) {
    this.key = new SecretKeySpec(key, "AES");
    this.keyFile = keyFile;
    try {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      keyId = Arrays.copyOf(mac.doFinal("cairn backup key id".getBytes(US_ASCII)), KEY_ID_BYTES);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /// Reads a key of 64 hexadecimal digits, which may be surrounded by white space.
  public static BackupCipher load(Path keyFile, Disk disk) {
    var content = ByteBuffer.allocate(KEY_FILE_BYTES_MAX + 1);
    int length;
    try (var file = disk.openForRead(keyFile)) {
      length = file.read(content, 0);
    } catch (IOException e) {
      throw new StorageException(
          "cannot read the key file " + keyFile + ": " + FileErrors.reason(e), e);
    }
    var digits = new String(content.array(), 0, length, US_ASCII).strip();
    if (length > KEY_FILE_BYTES_MAX || !digits.matches("\\p{XDigit}{64}")) {
      throw new StorageException(
          "the key file "
              + keyFile
              + " must contain 64 hexadecimal digits, as `openssl rand -hex 32` prints them");
    }
    return new BackupCipher(HexFormat.of().parseHex(digits), keyFile);
  }

  public static boolean isEncrypted(byte[] object) {
    return object.length >= MAGIC.length
        && Arrays.equals(object, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  public byte[] encrypt(String name, byte[] data) {
    byte[] nonce = new byte[NONCE_BYTES];
    nonces.nextBytes(nonce);
    byte[] object = new byte[HEADER_BYTES + data.length + TAG_BYTES];
    var header = ByteBuffer.wrap(object).put(MAGIC).put(VERSION).put(keyId).put(nonce);
    header.putInt(headerChecksum(object));
    try {
      cipher(Cipher.ENCRYPT_MODE, name, object).doFinal(data, 0, data.length, object, HEADER_BYTES);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
    return object;
  }

  /// `where` names the object in errors.
  public byte[] decrypt(String name, byte[] object, String where) {
    checkHeader(object, where);
    try {
      return cipher(Cipher.DECRYPT_MODE, name, object)
          .doFinal(object, HEADER_BYTES, object.length - HEADER_BYTES);
    } catch (AEADBadTagException e) {
      throw new UnusableDataException(
          where + " is truncated or corrupt, or was renamed: authentication failed", e);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private void checkHeader(byte[] object, String where) {
    boolean intact =
        object.length >= HEADER_BYTES + TAG_BYTES
            && headerChecksum(object) == ByteBuffer.wrap(object).getInt(CHECKSUM_AT);
    int prefix = Math.min(object.length, MAGIC.length);
    boolean marked = Arrays.equals(object, 0, prefix, MAGIC, 0, prefix);
    if (!marked && !intact) {
      throw new UnusableDataException(where + " is not encrypted, but --key-file was given");
    }
    if (!marked || !intact) {
      throw new UnusableDataException(
          where + " is truncated or corrupt: invalid encryption header");
    }
    if (object[VERSION_AT] != VERSION) {
      throw new UnusableDataException(
          "%s has encryption format version %d, but this release reads version %d"
              .formatted(where, Byte.toUnsignedInt(object[VERSION_AT]), VERSION));
    }
    if (!Arrays.equals(object, KEY_ID_AT, NONCE_AT, keyId, 0, KEY_ID_BYTES)) {
      throw new UnusableDataException(
          where + " is encrypted with a different key than the one in " + keyFile);
    }
  }

  private Cipher cipher(int mode, String name, byte[] object) throws GeneralSecurityException {
    var cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * 8, object, NONCE_AT, NONCE_BYTES));
    cipher.updateAAD(object, 0, HEADER_BYTES);
    cipher.updateAAD(name.getBytes(US_ASCII));
    return cipher;
  }

  private static int headerChecksum(byte[] object) {
    return Crc32c.of(object, VERSION_AT, CHECKSUM_AT - VERSION_AT);
  }

  private static StorageException unavailable(GeneralSecurityException cause) {
    return new StorageException("AES-256-GCM failed in this Java runtime: " + cause, cause);
  }
}
