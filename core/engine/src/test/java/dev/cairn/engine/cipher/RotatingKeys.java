package dev.cairn.engine.cipher;

import dev.cairn.base.env.Disk;

/// Data keys that a test rotates.
public final class RotatingKeys {
  private final DataKeyRing ring = DataKeyRing.temporary();

  /// Rotates the key, through all three methods, and returns a disk that encrypts every file.
  public Disk encrypt(Disk stored) {
    rotate();
    return new EncryptedDisk(stored, ring, _ -> true);
  }

  public void rotate() {
    var method =
        switch (ring.current().method()) {
          case AES128_CTR -> EncryptionMethod.AES192_CTR;
          case AES192_CTR -> EncryptionMethod.AES256_CTR;
          case AES256_CTR, PLAINTEXT -> EncryptionMethod.AES128_CTR;
        };
    ring.add(DataKey.generate(method, 0));
  }
}
