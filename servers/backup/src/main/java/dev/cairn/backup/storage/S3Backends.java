package dev.cairn.backup.storage;

import dev.cairn.base.env.Env;
import java.util.HashMap;
import java.util.Map;
import kvproto.backup.S3;
import org.jspecify.annotations.Nullable;

/// Opens the S3 storage that a request of BR describes.
///
/// Two fields need no action: `provider` has already chosen the addressing style in BR, and
/// `object_lock_enabled` asks for the `Content-MD5` that every upload has.
public final class S3Backends {
  private S3Backends() {}

  /// Throws [StorageException] if an option is invalid or not supported. It sends no request.
  public static StreamingStorage open(S3 backend, Env env, OutageWait wait) {
    if (!backend.getRoleArn().isEmpty() || !backend.getExternalId().isEmpty()) {
      throw new StorageException(
          "the S3 options role-arn and external-id are not supported; use the role's temporary"
              + " credentials, or give the stores the role through their environment");
    }
    // BR sends the credentials of its profile, unless it is told to send none.
    if (!backend.getProfile().isEmpty() && backend.getAccessKey().isEmpty()) {
      throw new StorageException(
          "the S3 option profile is not supported without credentials; let BR send them, or set"
              + " AWS_PROFILE for the stores");
    }
    var options =
        new S3WriteOptions(
            optional("storage-class", backend.getStorageClass()),
            optional("acl", backend.getAcl()),
            optional("sse", backend.getSse()),
            optional("sse-kms-key-id", backend.getSseKmsKeyId()));
    var url =
        S3Url.of(backend.getBucket(), S3Url.anyPrefix(backend.getPrefix()), parameters(backend));
    return new S3Storage(url, options, S3Limits.DEFAULT, wait, env);
  }

  private static Map<String, String> parameters(S3 backend) {
    var parameters =
        new HashMap<>(
            Map.of(
                "endpoint", backend.getEndpoint(),
                "region", backend.getRegion(),
                "access-key", backend.getAccessKey(),
                "secret-access-key", backend.getSecretAccessKey(),
                "session-token", backend.getSessionToken(),
                "force-path-style", String.valueOf(backend.getForcePathStyle())));
    parameters.values().removeIf(String::isEmpty);
    parameters.replaceAll(S3Url::printable);
    return parameters;
  }

  private static @Nullable String optional(String name, String value) {
    return value.isEmpty() ? null : S3Url.printable(name, value);
  }
}
