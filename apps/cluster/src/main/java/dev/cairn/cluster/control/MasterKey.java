package dev.cairn.cluster.control;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.encryption.MasterKeyFile;
import java.util.HexFormat;
import java.util.Map;

/// A master key for encryption at rest.
public sealed interface MasterKey {
  /// What a server reports for it: `file:FINGERPRINT` or `kms:KEYID`. It is not secret.
  String id();

  /// The keys of its table in a server's configuration. Empty values are left out there.
  Map<String, String> settings();

  /// The secret files that a server needs in [Encryption#KEY_DIRECTORY], by name.
  Map<String, String> files();

  /// A key that the platform delivers as a file. The file's name has the fingerprint, so another
  /// key changes the configuration, and never overwrites a key that is still needed.
  final class File implements MasterKey {
    private final byte[] key;

    /// Throws [dev.cairn.base.error.CairnException] for malformed content.
    ///
    /// @param source names the content in that error
    public File(byte[] content, String source) {
      this.key = MasterKeyFile.parse(content, source);
    }

    @Override
    public String id() {
      return "file:" + MasterKeyFile.fingerprint(key);
    }

    @Override
    public Map<String, String> settings() {
      return Map.of("type", "file", "path", Encryption.KEY_DIRECTORY + "/" + fileName());
    }

    @Override
    public Map<String, String> files() {
      return Map.of(fileName(), HexFormat.of().formatHex(key) + "\n");
    }

    private String fileName() {
      return MasterKeyFile.fingerprint(key) + ".key";
    }

    @Override
    public String toString() {
      return id();
    }
  }

  /// A key in AWS KMS. The region and the endpoint may be empty.
  record Kms(String keyId, String region, String endpoint) implements MasterKey {
    public Kms {
      requireValid(keyId.matches("[\\w:/-]+"), "a KMS key needs its id, its alias or its ARN");
    }

    @Override
    public String id() {
      return "kms:" + keyId;
    }

    @Override
    public Map<String, String> settings() {
      return Map.of("type", "kms", "key-id", keyId, "region", region, "endpoint", endpoint);
    }

    @Override
    public Map<String, String> files() {
      return Map.of();
    }
  }
}
