package dev.cairn.engine.cipher;

import java.util.Locale;
import java.util.stream.Stream;

/// The values of `security.encryption.data-encryption-method`.
public enum EncryptionMethod {
  PLAINTEXT(0),
  AES128_CTR(16),
  AES192_CTR(24),
  AES256_CTR(32);

  private final int keyBytes;

  EncryptionMethod(int keyBytes) {
    this.keyBytes = keyBytes;
  }

  int keyBytes() {
    return keyBytes;
  }

  static EncryptionMethod ofKeyBytes(int length) {
    return Stream.of(values()).filter(method -> method.keyBytes == length).findAny().orElseThrow();
  }

  /// The name in a configuration file, such as `aes256-ctr`.
  public String settingName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
