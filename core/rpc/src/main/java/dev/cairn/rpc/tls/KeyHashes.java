package dev.cairn.rpc.tls;

import com.google.common.hash.Hashing;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;

/// Identifies a key pair by the SHA-256 of its encoded public key, in lower-case hex. All
/// certificates for one key have the same hash.
public final class KeyHashes {
  private static final Pattern SYNTAX = Pattern.compile("[0-9a-f]{64}");

  private KeyHashes() {}

  public static String of(X509Certificate certificate) {
    return Hashing.sha256().hashBytes(certificate.getPublicKey().getEncoded()).toString();
  }

  public static boolean isValid(String hash) {
    return SYNTAX.matcher(hash).matches();
  }
}
