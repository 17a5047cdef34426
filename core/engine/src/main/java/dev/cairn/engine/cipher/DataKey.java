package dev.cairn.engine.cipher;

import java.util.HexFormat;
import javax.crypto.spec.SecretKeySpec;

/// A key that encrypts files.
///
/// @param id random, so that it also differs from the ids of other servers
public record DataKey(long id, long createdMillis, SecretKeySpec secret) {
  public static DataKey generate(EncryptionMethod method, long nowMillis) {
    var secret = new SecretKeySpec(SecureBytes.next(method.keyBytes()), "AES");
    return new DataKey(SecureBytes.nextLong(), nowMillis, secret);
  }

  public EncryptionMethod method() {
    return EncryptionMethod.ofKeyBytes(secret.getEncoded().length);
  }

  /// The id in hexadecimal.
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(id);
  }
}
