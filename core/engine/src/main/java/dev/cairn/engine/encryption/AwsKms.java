package dev.cairn.engine.encryption;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.function.Function;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.DataKeySpec;
import software.amazon.awssdk.services.kms.model.DecryptResponse;
import software.amazon.awssdk.services.kms.model.IncorrectKeyException;
import software.amazon.awssdk.services.kms.model.KmsException;

/// Gets a [MasterKey] from AWS KMS, with the SDK's default credentials. The KMS key never leaves
/// KMS: it encrypts a key that KMS generates for this server. So KMS is needed only at a start.
record AwsKms(MasterKeySettings settings) {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final int KEY_BYTES = 32;

  /// Generates a key, and has KMS decrypt it, since the next start would fail without that
  /// permission.
  MasterKey generate() {
    var response =
        call(
            "GenerateDataKey",
            kms ->
                kms.generateDataKey(
                    request -> request.keyId(settings.keyId()).keySpec(DataKeySpec.AES_256)));
    return decrypt(
        Base64.getEncoder().encodeToString(bytes("GenerateDataKey", response.ciphertextBlob())));
  }

  /// KMS refuses a ciphertext of another key than the configured one. But an alias may have moved
  /// since it encrypted this one. KMS then finds the key by the ciphertext alone.
  MasterKey decrypt(String ciphertext) {
    var blob = SdkBytes.fromByteArray(Base64.getDecoder().decode(ciphertext));
    return call(
        "Decrypt",
        kms -> {
          try {
            var response =
                kms.decrypt(request -> request.keyId(settings.keyId()).ciphertextBlob(blob));
            return toKey(response, ciphertext, /* hasAliasMoved= */ false);
          } catch (IncorrectKeyException e) {
            if (!settings.keyId().matches("(arn:.*:)?alias/.*")) {
              throw e;
            }
            var response = kms.decrypt(request -> request.ciphertextBlob(blob));
            return toKey(response, ciphertext, /* hasAliasMoved= */ true);
          }
        });
  }

  private MasterKey toKey(DecryptResponse response, String ciphertext, boolean hasAliasMoved) {
    var key = bytes("Decrypt", response.plaintext());
    if (key.length != KEY_BYTES) {
      throw failure("Decrypt", "it returned a key of " + key.length + " bytes", null);
    }
    return new MasterKey(
        "kms:" + settings.keyId(),
        new SecretKeySpec(key, "AES"),
        ciphertext,
        Objects.requireNonNullElse(response.keyId(), ""),
        hasAliasMoved);
  }

  private byte[] bytes(String operation, @Nullable SdkBytes key) {
    if (key == null) {
      throw failure(operation, "the response has no key", null);
    }
    return key.asByteArray();
  }

  private <T> T call(String operation, Function<KmsClient, T> request) {
    try (var kms = connect()) {
      return request.apply(kms);
    } catch (SdkException | IllegalArgumentException e) {
      var code =
          e instanceof KmsException refused && refused.awsErrorDetails() != null
              ? refused.awsErrorDetails().errorCode() + ": "
              : "";
      throw failure(operation, code + e.getMessage(), e);
    }
  }

  private KmsClient connect() {
    var http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(ATTEMPT_TIMEOUT)
            .socketTimeout(ATTEMPT_TIMEOUT);
    var builder =
        KmsClient.builder()
            .httpClientBuilder(http)
            .overrideConfiguration(client -> client.apiCallTimeout(CALL_TIMEOUT));
    if (!settings.region().isEmpty()) {
      builder.region(Region.of(settings.region()));
    }
    if (!settings.endpoint().isEmpty()) {
      builder.endpointOverride(URI.create(settings.endpoint()));
    }
    return builder.build();
  }

  private CairnException failure(String operation, String reason, @Nullable Throwable cause) {
    var where = settings.endpoint().isEmpty() ? "" : " at " + settings.endpoint();
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "%s with the key %s failed in AWS KMS%s: %s"
            .formatted(operation, settings.keyId(), where, reason),
        cause);
  }
}
