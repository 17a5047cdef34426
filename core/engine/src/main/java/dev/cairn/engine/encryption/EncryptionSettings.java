package dev.cairn.engine.encryption;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.engine.cipher.EncryptionMethod;
import java.time.Duration;

/// Encryption at rest.
///
/// @param dataEncryptionMethod `plaintext`, `aes128-ctr`, `aes192-ctr` or `aes256-ctr`. After a
///   change from or to `plaintext`, the next start converts the existing files.
/// @param dataKeyRotationPeriod How long a data key is used for new files. At least 1s.
/// @param masterKey The key that encrypts the data keys.
/// @param previousMasterKey The master key that is being replaced. It is used only if `master-key`
///   does not decrypt the data keys.
public record EncryptionSettings(
    @Default("plaintext") EncryptionMethod dataEncryptionMethod,
    @Default("7d") Duration dataKeyRotationPeriod,
    MasterKeySettings masterKey,
    MasterKeySettings previousMasterKey) {
  public static final EncryptionSettings OFF = ConfigRecords.defaults(EncryptionSettings.class);

  public boolean isOn() {
    return dataEncryptionMethod != EncryptionMethod.PLAINTEXT;
  }

  /// Checks the settings together, without reading a key. Throws
  /// [dev.cairn.base.error.CairnException] with CONFIG_INVALID.
  public void check() {
    if (!isOn()) {
      return;
    }
    if (!masterKey.isSet()) {
      throw MasterKeySettings.invalid(
          "master-key.type",
          "must be file or kms, because data-encryption-method is "
              + dataEncryptionMethod.settingName());
    }
    if (dataKeyRotationPeriod.toSeconds() < 1) {
      throw MasterKeySettings.invalid("data-key-rotation-period", "must be at least 1s");
    }
    masterKey.check("master-key");
    previousMasterKey.check("previous-master-key");
  }
}
