package dev.cairn.backup.br;

import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kvproto.backup.CipherInfo;
import org.jspecify.annotations.Nullable;

/// BR's file encryption: AES in CTR mode over the whole file, without a header, or none. The same
/// operation encrypts and decrypts. It does not authenticate, so a wrong key only gives bytes that
/// cannot be parsed. Thread-safe.
public final class BrCipher {
  /// The length of an initialization vector.
  public static final int IV_BYTES = 16;

  /// Leaves files as they are.
  public static final BrCipher PLAINTEXT = new BrCipher(null);

  /// The JDK uses the CPU's AES instructions only after many calls, so large inputs are divided.
  private static final int SLICE_BYTES = 4096;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final @Nullable SecretKeySpec key;

  /// Encrypts or decrypts the consecutive parts of one file. Not thread-safe.
  public interface Stream {
    /// Transforms the next part in place.
    void apply(byte[] bytes, int offset, int length);
  }

  private BrCipher(@Nullable SecretKeySpec key) {
    this.key = key;
  }

  /// Throws [StorageException] if the method is not supported or the key has the wrong length.
  public static BrCipher of(CipherInfo info) {
    return switch (info.getCipherType()) {
      case UNKNOWN -> {
        if (!info.getCipherKey().isEmpty()) {
          throw new StorageException("cipher_info has a key but no cipher type");
        }
        yield PLAINTEXT;
      }
      case PLAINTEXT -> PLAINTEXT;
      case AES128_CTR -> aes(info.getCipherKey(), 16);
      case AES192_CTR -> aes(info.getCipherKey(), 24);
      case AES256_CTR -> aes(info.getCipherKey(), 32);
      case SM4_CTR, UNRECOGNIZED ->
          throw new StorageException(
              "the cipher %s is not supported; use aes128-ctr, aes192-ctr or aes256-ctr"
                  .formatted(info.getCipherType()));
    };
  }

  private static BrCipher aes(ByteString key, int keyBytes) {
    if (key.size() != keyBytes) {
      throw new StorageException(
          "aes%d-ctr needs a key of %d bytes, not %d"
              .formatted(keyBytes * Byte.SIZE, keyBytes, key.size()));
    }
    return new BrCipher(new SecretKeySpec(key.toByteArray(), "AES"));
  }

  public boolean isPlaintext() {
    return key == null;
  }

  /// A random initialization vector for a new file; empty without encryption.
  public ByteString newIv() {
    byte[] iv = new byte[isPlaintext() ? 0 : IV_BYTES];
    RANDOM.nextBytes(iv);
    return ByteString.copyFrom(iv);
  }

  /// Starts a file. Without encryption `iv` is ignored, since TiKV records one for every file.
  public Stream stream(ByteString iv) {
    if (key == null) {
      return (_, _, _) -> {};
    }
    if (iv.size() != IV_BYTES) {
      throw new UnusableDataException(
          "an encrypted file needs a cipher_iv of %d bytes, not %d; is the backup encrypted?"
              .formatted(IV_BYTES, iv.size()));
    }
    try {
      var cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(iv.toByteArray()));
      byte[] slice = new byte[SLICE_BYTES];
      return (bytes, offset, length) -> update(cipher, slice, bytes, offset, offset + length);
    } catch (GeneralSecurityException e) {
      throw new StorageException("this Java runtime lacks AES in CTR mode", e);
    }
  }

  private static void update(Cipher cipher, byte[] slice, byte[] bytes, int start, int end) {
    try {
      for (int at = start; at < end; at += SLICE_BYTES) {
        int length = cipher.update(bytes, at, Math.min(SLICE_BYTES, end - at), slice);
        System.arraycopy(slice, 0, bytes, at, length);
      }
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.BUG, "AES in CTR mode failed", e);
    }
  }

  /// Returns an encrypted or decrypted copy of a whole file.
  public byte[] apply(ByteString iv, byte[] file) {
    byte[] copy = file.clone();
    stream(iv).apply(copy, 0, copy.length);
    return copy;
  }
}
