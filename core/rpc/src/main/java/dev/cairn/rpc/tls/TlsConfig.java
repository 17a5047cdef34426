package dev.cairn.rpc.tls;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.List;

/// The paths of a process's PEM files. TLS is disabled if none is set.
///
/// @param caPath the trusted CAs; if set, clients must present a certificate signed by one. If
///   empty, the JVM's CAs are trusted and clients need no certificate
/// @param certPath this process's certificate, followed by its intermediates
/// @param keyPath its private key, in PKCS #8
/// @param certAllowedCn the allowed common names of clients; empty allows all
public record TlsConfig(
    String caPath, String certPath, String keyPath, List<String> certAllowedCn) {
  /// TLS disabled.
  public static final TlsConfig NONE = new TlsConfig("", "", "", List.of());

  public TlsConfig {
    certAllowedCn = List.copyOf(certAllowedCn);
    if (certPath.isEmpty() != keyPath.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "incomplete TLS configuration: set both cert-path and key-path");
    }
  }

  /// Whether connections are encrypted.
  public boolean isOn() {
    return !caPath.isEmpty() || !certPath.isEmpty();
  }

  /// Validates the settings for a server: TLS needs a certificate, and allowed names need a CA.
  /// Throws [CairnException] (CONFIG_INVALID).
  public TlsConfig forServer() {
    if (isOn() && certPath.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "a server with TLS needs its own certificate: set cert-path and key-path too");
    }
    if (caPath.isEmpty() && !certAllowedCn.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "cert-allowed-cn requires the path of a CA certificate; without it, clients are not authenticated");
    }
    return this;
  }
}
