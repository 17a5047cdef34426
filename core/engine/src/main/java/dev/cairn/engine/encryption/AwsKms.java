package dev.cairn.engine.encryption;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Function;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.DataKeySpec;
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
    var ciphertext =
        call(
            "GenerateDataKey",
            kms ->
                kms.generateDataKey(
                        request -> request.keyId(settings.keyId()).keySpec(DataKeySpec.AES_256))
                    .ciphertextBlob());
    return decrypt(Base64.getEncoder().encodeToString(ciphertext));
  }

  /// KMS refuses a ciphertext of another key than the configured one.
  MasterKey decrypt(String ciphertext) {
    var blob = SdkBytes.fromByteArray(Base64.getDecoder().decode(ciphertext));
    var key =
        call(
            "Decrypt",
            kms ->
                kms.decrypt(request -> request.keyId(settings.keyId()).ciphertextBlob(blob))
                    .plaintext());
    if (key.length != KEY_BYTES) {
      throw failure("Decrypt", "it returned a key of " + key.length + " bytes", null);
    }
    return new MasterKey("kms:" + settings.keyId(), new SecretKeySpec(key, "AES"), ciphertext);
  }

  private byte[] call(String operation, Function<KmsClient, @Nullable SdkBytes> request) {
    try (var kms = connect()) {
      var result = request.apply(kms);
      if (result == null) {
        throw failure(operation, "the response has no key", null);
      }
      return result.asByteArray();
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
