package dev.cairn.engine.cipher;

import java.security.SecureRandom;

/// The source of keys, IVs and nonces. They cannot come from `Env`, whose randomness may be seeded.
public final class SecureBytes {
  private static final SecureRandom RANDOM = new SecureRandom();

  private SecureBytes() {}

  public static byte[] next(int length) {
    var bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  static long nextLong() {
    return RANDOM.nextLong();
  }
}
