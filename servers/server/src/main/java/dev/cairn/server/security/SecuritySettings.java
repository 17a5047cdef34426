package dev.cairn.server.security;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.engine.encryption.EncryptionSettings;
import dev.cairn.rpc.tls.TlsConfig;
import java.util.List;

/// The `[security]` section: TLS, log redaction and encryption at rest. With certificates, all
/// ports and connections use TLS; see [TlsConfig].
///
/// @param caPath PEM file with the trusted CA certificates. If set, gRPC clients must present a
///   certificate signed by one of them.
/// @param certPath PEM file with this store's certificate. Setting it enables TLS on all ports and
///   connections.
/// @param keyPath PEM file with the certificate's private key, in PKCS #8.
/// @param certAllowedCn Common names of the client certificates that are accepted. Empty accepts
///   any trusted certificate. Requires `ca-path`.
/// @param redactInfoLog Whether to hide user keys in the log. On by default with encryption at
///   rest.
/// @param rolesPath File that assigns roles to certificate names. Empty lets every accepted client
///   do everything.
/// @param auditLogPath File to which administrative actions are appended. Empty means no such file.
/// @param encryption Encryption at rest.
/// @param allowPlaintext Whether to listen without TLS on an address other than loopback. Anyone
///   who can reach it can then read, change and destroy all data.
public record SecuritySettings(
    @Default("") @Online(NEVER) String caPath,
    @Default("") @Online(NEVER) String certPath,
    @Default("") @Online(NEVER) String keyPath,
    @Default("") @Online(NEVER) List<String> certAllowedCn,
    @Default("false") @Online(AT_ONCE) boolean redactInfoLog,
    @Default("") @Online(NEVER) String rolesPath,
    @Default("") @Online(NEVER) String auditLogPath,
    @Online(NEVER) EncryptionSettings encryption,
    @Default("false") @Online(NEVER) boolean allowPlaintext) {
  public SecuritySettings {
    certAllowedCn = List.copyOf(certAllowedCn);
  }

  /// The server's TLS configuration. Throws [dev.cairn.base.error.CairnException] if it is
  /// incomplete.
  public TlsConfig tls() {
    return new TlsConfig(caPath, certPath, keyPath, certAllowedCn).forServer();
  }
}
