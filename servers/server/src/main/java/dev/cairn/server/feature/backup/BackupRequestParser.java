package dev.cairn.server.feature.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kvproto.backup.BackupRequest;

/// Converts a request of `cairn backup full`. Every field is honoured or refused, except those that
/// only label the request. Errors name fields but never quote them, since they may hold secrets.
final class BackupRequestParser {
  private static final int RANGES_MAX = 4096;
  private static final int DEFAULT_CONCURRENCY = 2;
  private static final Set<String> REQUEST_FIELDS =
      Set.of(
          "cluster_id",
          "start_key",
          "end_key",
          "end_version",
          "rate_limit",
          "concurrency",
          "sub_ranges",
          "context",
          "cairn");
  private static final Set<String> CONTEXT_FIELDS =
      Set.of("cluster_id", "resolved_locks", "request_source", "resource_control_context");

  /// A valid request.
  record Parsed(BackupSpec spec, StorageConfig storage) {}

  private BackupRequestParser() {}

  /// Throws [IllegalArgumentException] if the request cannot be served as it is.
  static Parsed parse(BackupRequest request) {
    checkFields(request, "", REQUEST_FIELDS);
    checkFields(request.getContext(), "context.", CONTEXT_FIELDS);
    var locks =
        new BackupSpec.KnownLocks(
            Set.copyOf(request.getContext().getResolvedLocksList()),
            request.getCairn().getCommittedLocksMap());
    var spec = spec(request, ranges(request), backupTs(request), locks);
    var options = request.getCairn();
    return new Parsed(spec, new StorageConfig(options.getStorageUrl(), options.getKeyFile()));
  }

  static long backupTs(BackupRequest request) {
    require(
        request.getEndVersion() != 0 && Timestamps.isConcrete(request.getEndVersion()),
        "end_version must be a timestamp from PD");
    return request.getEndVersion();
  }

  /// Adds the request's limits.
  static BackupSpec spec(
      BackupRequest request, List<KeyRange> ranges, long backupTs, BackupSpec.KnownLocks locks) {
    require(request.getRateLimit() >= 0, "rate_limit is too large");
    long concurrency = Integer.toUnsignedLong(request.getConcurrency());
    return new BackupSpec(
        ranges,
        backupTs,
        locks,
        request.getRateLimit(),
        concurrency == 0
            ? DEFAULT_CONCURRENCY
            : Math.clamp(concurrency, 1, FullBackupWorker.THREADS),
        request.getReplicaRead());
  }

  static void checkFields(Message message, String path, Set<String> supported) {
    for (var field : message.getAllFields().keySet()) {
      require(supported.contains(field.getName()), path + field.getName() + " is not supported");
    }
    var unknown = message.getUnknownFields().asMap().keySet();
    require(unknown.isEmpty(), "unknown fields " + path + unknown + " are not supported");
  }

  private static List<KeyRange> ranges(BackupRequest request) {
    var whole = range(request.getStartKey(), request.getEndKey());
    require(
        request.getSubRangesCount() <= RANGES_MAX,
        "at most " + RANGES_MAX + " sub_ranges are supported");
    var ranges = new ArrayList<KeyRange>();
    for (var sub : request.getSubRangesList()) {
      var range = range(sub.getStartKey(), sub.getEndKey());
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

  static KeyRange range(ByteString start, ByteString end) {
    var from = Key.of(start.toByteArray());
    var to = Key.of(end.toByteArray());
    require(to.isEmpty() || from.compareTo(to) < 0, "start_key must be before end_key");
    return new KeyRange(from, to);
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
