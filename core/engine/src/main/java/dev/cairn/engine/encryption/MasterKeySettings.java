package dev.cairn.engine.encryption;

import dev.cairn.base.config.Default;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// Where a master key is kept.
///
/// @param type `file`, `kms`, or `plaintext` for no key.
/// @param path For `file`: the file with the key, as 64 hexadecimal digits.
/// @param keyId For `kms`: the id, ARN or alias of a symmetric key.
/// @param region For `kms`: the AWS region. Empty takes it from the environment.
/// @param endpoint For `kms`: the URL of the service. Empty means the region's.
/// @param vendor For `kms`: only `aws` is supported.
public record MasterKeySettings(
    @Default("plaintext") String type,
    @Default("") String path,
    @Default("") String keyId,
    @Default("") String region,
    @Default("") String endpoint,
    @Default("aws") String vendor) {
  boolean isSet() {
    return !type.isEmpty() && !type.equals("plaintext");
  }

  boolean isKms() {
    return type.equals("kms");
  }

  /// @param table the name of these settings, for the error
  void check(String table) {
    if (type.equals("file")) {
      if (path.isEmpty() || path.strip().matches("\\p{XDigit}{64}")) {
        throw invalid(table + ".path", "must name the file that contains the key");
      }
    } else if (isKms()) {
      checkKms(table);
    } else if (isSet()) {
      throw invalid(table + ".type", "must be file, kms or plaintext");
    }
  }

  private void checkKms(String table) {
    if (!vendor.matches("(?i)aws|")) {
      throw invalid(table + ".vendor", "must be aws; other services are not supported");
    }
    if (keyId.isBlank()) {
      throw invalid(table + ".key-id", "must name a key in AWS KMS");
    }
    if (!endpoint.matches("|https?://\\S+")) {
      throw invalid(table + ".endpoint", "must be a URL that starts with https:// or http://");
    }
  }

  static CairnException invalid(String key, String problem) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID, "security.encryption." + key + " " + problem);
  }
}
