package dev.cairn.server.feature.backup;

import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.engine.encryption.EncryptionSettings;
import kvproto.backup.StorageBackend;

/// Keeps a store with encryption at rest from writing backups in plaintext. A refusal is a
/// [StorageException]. Thread-safe.
record PlaintextPolicy(Settings settings) {
  /// Opens a storage to which the store is to write a backup in Cairn's format.
  ExternalStorage open(StorageConfig config, Env env, OutageWait wait) {
    if (!config.isEncrypted()) {
      requireAllowed("give the backup a key with --key-file, or add sse=aws:kms to an S3 URL");
    }
    return Storages.open(config, env, wait);
  }

  /// Checks a backup in BR's format.
  void check(StorageBackend backend, BrCipher cipher) {
    if (cipher.isPlaintext() && backend.getS3().getSse().isEmpty() && !backend.hasNoop()) {
      requireAllowed("give BR --crypter.method and --crypter.key-file, or --s3.sse");
    }
  }

  private void requireAllowed(String advice) {
    if (settings.get(EncryptionSettings.class).isOn()
        && !settings.get(BackupSettings.class).allowPlaintext()) {
      throw new StorageException(
          "the store's data is encrypted, but this backup would not be; %s. To write plaintext, set backup.allow-plaintext = true on every store"
              .formatted(advice));
    }
  }
}
