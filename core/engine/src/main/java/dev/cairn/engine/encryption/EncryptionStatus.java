package dev.cairn.engine.encryption;

import dev.cairn.engine.cipher.DataKey;
import dev.cairn.engine.encryption.EncryptedPaths.StoredFile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// What the headers of a server's files say about their encryption. It has no secret.
///
/// @param member the PD member that answers; empty for a store
/// @param method the method of new files, or `converting` until all files have the configured form
/// @param masterKey the master key's name in the settings; empty without encryption
/// @param kmsKeyArn the key in KMS that the data needs, even if the name is an alias that has moved
///   since; empty without KMS
/// @param keys the current data key and all others that protect a file, oldest first
/// @param unencryptedBytes the size of the files without an intact header
public record EncryptionStatus(
    String member,
    String method,
    String masterKey,
    String kmsKeyArn,
    List<KeyUsage> keys,
    long unencryptedBytes) {
  /// The part that is known without reading any file, for callers that poll.
  public record Summary(String member, String method, String masterKey, String kmsKeyArn) {}

  /// One data key and the files that it protects.
  ///
  /// @param created in ISO 8601
  public record KeyUsage(
      String id, String method, String created, boolean current, long files, long bytes) {}

  /// @param keys the last one is current
  static EncryptionStatus of(Summary summary, List<DataKey> keys, List<StoredFile> files) {
    var sizes =
        files.stream()
            .collect(
                Collectors.groupingBy(
                    StoredFile::keyId, Collectors.summarizingLong(StoredFile::bytes)));
    var none = new LongSummaryStatistics();
    var usage = new ArrayList<KeyUsage>();
    for (var key : keys) {
      var size = sizes.getOrDefault(OptionalLong.of(key.id()), none);
      boolean isCurrent = key.id() == keys.getLast().id();
      if (isCurrent || size.getCount() > 0) {
        var created = Instant.ofEpochMilli(key.createdMillis()).toString();
        usage.add(
            new KeyUsage(
                key.toString(),
                key.method().settingName(),
                created,
                isCurrent,
                size.getCount(),
                size.getSum()));
      }
    }
    return new EncryptionStatus(
        summary.member(),
        summary.method(),
        summary.masterKey(),
        summary.kmsKeyArn(),
        usage,
        sizes.getOrDefault(OptionalLong.empty(), none).getSum());
  }
}
