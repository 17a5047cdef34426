package dev.cairn.pd.config;

import dev.cairn.base.config.ConfigExtension;
import dev.cairn.base.config.Default;
import dev.cairn.engine.encryption.EncryptionSettings;

/// Declares the keys that are added to PD and set for each member. The released records of
/// `PdSettings` cannot take them; [ConfigExtension] has the reason and an example. Not a public
/// API.
public record PdConfigExtension(Security security) implements ConfigExtension {
  /// Keys of `[security]`.
  ///
  /// @param encryption Encryption at rest.
  /// @param allowPlaintext Whether to listen without TLS on an address other than loopback. Anyone
  ///   who can reach it can then read, change and destroy all data.
  public record Security(EncryptionSettings encryption, @Default("false") boolean allowPlaintext) {}
}
