package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import kvproto.backup.BackupRequest;
import kvproto.backup.CompressionType;
import kvproto.backup.S3;
import kvproto.encryptionpb.EncryptionMethod;
import kvproto.kvrpcpb.APIVersion;

/// Converts a backup request. Every field is honoured or refused, except those that only label the
/// request. Errors name fields but never quote them, since they may hold secrets.
final class BackupRequestParser {
  private static final int RANGES_MAX = 4096;
  private static final int DEFAULT_CONCURRENCY = 2;
  private static final Set<String> REQUEST_FIELDS =
      Set.of(
          "cluster_id",
          "start_key",
          "end_key",
          "start_version",
          "end_version",
          "rate_limit",
          "concurrency",
          "storage_backend",
          "is_raw_kv",
          "cf",
          "compression_type",
          "compression_level",
          "cipher_info",
          "dst_api_version",
          "sub_ranges",
          "context",
          "cairn");
  private static final Set<String> CONTEXT_FIELDS =
      Set.of("cluster_id", "resolved_locks", "request_source", "resource_control_context");
  private static final Set<String> S3_FIELDS =
      Set.of(
          "endpoint",
          "region",
          "bucket",
          "prefix",
          "access_key",
          "secret_access_key",
          "session_token",
          "force_path_style");

  /// A valid request.
  ///
  /// @param encodedKeys whether its keys are client keys that are stored memcomparable-encoded
  record Parsed(BackupSpec spec, StorageConfig storage, boolean encodedKeys) {}

  private BackupRequestParser() {}

  /// Throws [IllegalArgumentException] if the request cannot be served as it is.
  static Parsed parse(BackupRequest request, RawFormat format) {
    checkFields(request, "", REQUEST_FIELDS);
    checkFields(request.getContext(), "context.", CONTEXT_FIELDS);
    checkFileFormat(request, format);
    var content = content(request, format);
    require(
        !content.transactional()
            || (request.getEndVersion() != 0 && Timestamps.isConcrete(request.getEndVersion())),
        "end_version must be a timestamp from PD");
    require(
        content.transactional() || request.getEndVersion() == 0,
        "raw data has no versions; end_version must be 0");
    require(
        request.getStartVersion() == 0 || request.getStartVersion() == request.getEndVersion(),
        "incremental backup (start_version) is not supported; use log backup");
    require(request.getRateLimit() >= 0, "rate_limit is too large");
    boolean encodedKeys = !request.hasCairn() && (!request.getIsRawKv() || format == RawFormat.V2);
    var locks =
        new BackupSpec.KnownLocks(
            Set.copyOf(request.getContext().getResolvedLocksList()),
            request.getCairn().getCommittedLocksMap());
    long concurrency = Integer.toUnsignedLong(request.getConcurrency());
    var spec =
        new BackupSpec(
            ranges(request, encodedKeys),
            request.getEndVersion(),
            content,
            locks,
            request.getRateLimit(),
            concurrency == 0
                ? DEFAULT_CONCURRENCY
                : Math.clamp(concurrency, 1, FullBackupWorker.THREADS));
    return new Parsed(spec, storage(request), encodedKeys);
  }

  private static void checkFields(Message message, String path, Set<String> supported) {
    for (var field : message.getAllFields().keySet()) {
      require(supported.contains(field.getName()), path + field.getName() + " is not supported");
    }
    var unknown = message.getUnknownFields().asMap().keySet();
    require(unknown.isEmpty(), "unknown fields " + path + unknown + " are not supported");
  }

  private static void checkFileFormat(BackupRequest request, RawFormat format) {
    var compression = request.getCompressionType();
    int level = request.getCompressionLevel();
    require(
        (compression == CompressionType.UNKNOWN || compression == CompressionType.ZSTD)
            && (level == 0 || level == 1),
        "compression_type and compression_level: only zstd at level 1 is supported");
    var cipher = request.getCipherInfo().getCipherType();
    require(
        cipher == EncryptionMethod.PLAINTEXT
            || (cipher == EncryptionMethod.UNKNOWN
                && request.getCipherInfo().getCipherKey().isEmpty()),
        "cipher_info is not supported; use cairn backup full --key-file, which encrypts with AES-GCM");
    var target = request.getDstApiVersion();
    require(
        target == BackupResponder.apiVersion(format)
            || (target == APIVersion.V1 && !request.getIsRawKv()),
        "dst_api_version must be that of the store, " + format + "; conversion is not supported");
  }

  private static BackupSpec.Content content(BackupRequest request, RawFormat format) {
    if (!request.getIsRawKv()) {
      require(request.getCf().isEmpty(), "cf needs is_raw_kv");
      require(
          request.hasCairn() || format != RawFormat.V1TTL,
          "a store of API V1TTL has only raw data; set is_raw_kv");
      return request.hasCairn() ? BackupSpec.Content.ALL : new BackupSpec.Content(true, Set.of());
    }
    require(!request.hasCairn(), "is_raw_kv cannot be combined with cairn");
    var family = ColumnFamily.ofData(request.getCf());
    if (family == null) {
      throw new IllegalArgumentException("cf must be default, lock or write");
    }
    return new BackupSpec.Content(false, Set.of(family));
  }

  private static List<KeyRange> ranges(BackupRequest request, boolean encoded) {
    var whole = range(request.getStartKey(), request.getEndKey(), encoded);
    require(
        request.getSubRangesCount() <= RANGES_MAX,
        "at most " + RANGES_MAX + " sub_ranges are supported");
    var ranges = new ArrayList<KeyRange>();
    for (var sub : request.getSubRangesList()) {
      var range = range(sub.getStartKey(), sub.getEndKey(), encoded);
      boolean follows =
          ranges.isEmpty()
              || (!ranges.getLast().end().isEmpty()
                  && ranges.getLast().end().compareTo(range.start()) <= 0);
      require(
          follows && whole.contains(range),
          "sub_ranges must be sorted, disjoint and between start_key and end_key");
      ranges.add(range);
    }
    return ranges.isEmpty() ? List.of(whole) : ranges;
  }

  private static KeyRange range(ByteString start, ByteString end, boolean encoded) {
    var from = key(start, encoded);
    var to = key(end, encoded);
    require(to.isEmpty() || from.compareTo(to) < 0, "start_key must be before end_key");
    return new KeyRange(from, to);
  }

  private static Key key(ByteString key, boolean encoded) {
    return encoded && !key.isEmpty() ? StoredKeys.of(key.toByteArray()) : Key.of(key.toByteArray());
  }

  private static StorageConfig storage(BackupRequest request) {
    var backend = request.getStorageBackend();
    if (request.hasCairn()) {
      require(!request.hasStorageBackend(), "storage_backend cannot be combined with cairn");
      return new StorageConfig(request.getCairn().getStorageUrl(), request.getCairn().getKeyFile());
    }
    if (backend.hasLocal()) {
      require(
          backend.getLocal().getPath().startsWith("/"),
          "storage_backend.local.path must be absolute");
      return new StorageConfig("local://" + backend.getLocal().getPath(), "");
    }
    require(backend.hasS3(), "storage_backend must be local or s3");
    return new StorageConfig(s3Url(backend.getS3()), "");
  }

  private static String s3Url(S3 s3) {
    checkFields(s3, "storage_backend.s3.", S3_FIELDS);
    require(
        s3.getBucket().matches("[^/?]+") && !s3.getPrefix().contains("?"),
        "storage_backend.s3 has an invalid bucket or prefix");
    var query = new StringJoiner("&");
    addParameter(query, "endpoint", s3.getEndpoint());
    addParameter(query, "region", s3.getRegion());
    addParameter(query, "access-key", s3.getAccessKey());
    addParameter(query, "secret-access-key", s3.getSecretAccessKey());
    addParameter(query, "session-token", s3.getSessionToken());
    addParameter(query, "force-path-style", String.valueOf(s3.getForcePathStyle()));
    return "s3://" + s3.getBucket() + "/" + s3.getPrefix().replaceFirst("^/", "") + "?" + query;
  }

  private static void addParameter(StringJoiner query, String name, String value) {
    if (!value.isEmpty()) {
      query.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20"));
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
