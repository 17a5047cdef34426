package dev.cairn.server.feature.backup;

import static dev.cairn.server.feature.backup.BackupRequestParser.checkFields;
import static dev.cairn.server.feature.backup.BackupRequestParser.require;

import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.backup.full.SstSpec;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.mvcc.record.StoredKeys;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import kvproto.backup.BackupRequest;
import kvproto.kvrpcpb.APIVersion;

/// Converts a request of BR. Every field is honoured or refused, except those that only label the
/// request. Errors never quote keys or credentials. Thread-safe.
///
/// @param clock the cluster's time, for TTLs
/// @param breaksAfter asks PD for the breaks in history after a timestamp
record BrRequestParser(
    RawFormat format,
    Clock clock,
    LongFunction<CompletableFuture<List<HistoryBreak>>> breaksAfter) {
  private static final byte RAW_MODE = 'r';
  private static final Key RAW_MODE_END = Key.of("s");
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
          "sorted_sub_ranges_groups",
          "replica_read",
          "unique_id",
          "context");
  private static final Set<String> CONTEXT_FIELDS =
      Set.of(
          "cluster_id",
          "resolved_locks",
          "committed_locks",
          "request_source",
          "request_origin",
          "resource_control_context");

  /// A valid request.
  ///
  /// @param written the API version of the files
  record Parsed(BackupSpec spec, SstSpec sst, RawFormat written) {}

  /// Throws [IllegalArgumentException] or `StorageException` if it cannot be served as it is.
  Parsed parse(BackupRequest request) {
    checkFields(request, "", REQUEST_FIELDS);
    checkFields(request.getContext(), "context.", CONTEXT_FIELDS);
    var family = ColumnFamily.ofData(request.getCf());
    if (family == null) {
      throw new IllegalArgumentException("cf must be default, write or lock");
    }
    return request.getIsRawKv() ? parseRaw(request, family) : parseTransactional(request);
  }

  private Parsed parseTransactional(BackupRequest request) {
    require(
        format != RawFormat.V1TTL,
        "a cluster of API V1 with TTL has no transactions; use 'br backup raw'");
    require(writtenFormat(request) == format, "dst_api_version can convert only raw data");
    long backupTs = BackupRequestParser.backupTs(request);
    require(
        Timestamps.isBefore(request.getStartVersion(), backupTs),
        "start_version must be before end_version");
    // A lock lacks the commit ts, so those of committed transactions block until BR has resolved
    // them.
    var invisible = new HashSet<>(request.getContext().getResolvedLocksList());
    request.getContext().getCommittedLocksList().forEach(invisible::remove);
    var locks = new BackupSpec.KnownLocks(invisible, Map.of());
    return new Parsed(
        BackupRequestParser.spec(request, encode(ranges(request)), backupTs, locks),
        sst(request, new SstSpec.Transactions(request.getStartVersion(), breaksAfter)),
        format);
  }

  private Parsed parseRaw(BackupRequest request, ColumnFamily family) {
    require(
        request.getStartVersion() == 0,
        "a raw backup cannot be incremental, so start_version must be 0");
    var written = writtenFormat(request);
    require(
        written != RawFormat.V2 || family == ColumnFamily.DEFAULT, "cf must be default for API V2");
    var ranges = ranges(request);
    if (format == RawFormat.V2) {
      // TiDB's BR would restore the files into the wrong Regions, since it does not encode raw
      // keys.
      require(
          request.getDstApiVersion() == APIVersion.V2,
          "a raw backup of API V2 needs dst_api_version V2; use tikv-br or 'cairn backup full'");
      require(
          ranges.stream().allMatch(BrRequestParser::isRawOfV2),
          "a raw backup of API V2 needs a range of keys that begin with 'r'");
      ranges = encode(ranges);
    }
    long nowSeconds = Duration.ofMillis(clock.wallMillis()).toSeconds();
    return new Parsed(
        BackupRequestParser.spec(request, ranges, 0, BackupSpec.KnownLocks.NONE),
        sst(request, new SstSpec.RawPairs(family, format, written, nowSeconds)),
        written);
  }

  private static boolean isRawOfV2(KeyRange range) {
    return !range.start().isEmpty()
        && range.start().bytes()[0] == RAW_MODE
        && !range.end().isEmpty()
        && range.end().compareTo(RAW_MODE_END) <= 0;
  }

  /// V1 is also what a request has that names no version, so it stands for the store's own.
  private RawFormat writtenFormat(BackupRequest request) {
    var wanted = request.getDstApiVersion();
    if (wanted == APIVersion.V2) {
      return RawFormat.V2;
    }
    require(
        wanted == APIVersion.V1 || (wanted == APIVersion.V1TTL && format == RawFormat.V1TTL),
        "dst_api_version must be the cluster's, %s, or V2".formatted(format));
    return format;
  }

  private static SstSpec sst(BackupRequest request, SstSpec.Content content) {
    var compression =
        switch (request.getCompressionType()) {
          case UNKNOWN, LZ4 -> Compression.LZ4;
          case SNAPPY -> Compression.SNAPPY;
          case ZSTD -> Compression.ZSTD;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("compression_type must be lz4, snappy or zstd");
        };
    return new SstSpec(
        content, compression, request.getCompressionLevel(), BrCipher.of(request.getCipherInfo()));
  }

  /// Sorted client keys. As in TiKV, sub-ranges replace `start_key` and `end_key`.
  private static List<KeyRange> ranges(BackupRequest request) {
    var grouped =
        request.getSortedSubRangesGroupsList().stream()
            .flatMap(group -> group.getSubRangesList().stream());
    var ranges =
        Stream.concat(request.getSubRangesList().stream(), grouped)
            .map(sub -> BackupRequestParser.range(sub.getStartKey(), sub.getEndKey()))
            .sorted(Comparator.comparing(KeyRange::start))
            .toList();
    for (int i = 1; i < ranges.size(); i++) {
      require(!ranges.get(i - 1).overlaps(ranges.get(i)), "sub_ranges must not overlap");
    }
    return ranges.isEmpty()
        ? List.of(BackupRequestParser.range(request.getStartKey(), request.getEndKey()))
        : ranges;
  }

  private static List<KeyRange> encode(List<KeyRange> ranges) {
    return ranges.stream()
        .map(range -> new KeyRange(encode(range.start()), encode(range.end())))
        .toList();
  }

  private static Key encode(Key bound) {
    return bound.isEmpty() ? bound : StoredKeys.of(bound.bytes());
  }
}
