package dev.cairn.backup.cluster;

import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.RawFormat;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import kvproto.backup.BackupResponse;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.LockInfo;

/// Collects the responses of the stores to a full backup. Thread-safe.
final class BackupState {
  private static final int LOCKS_MAX = 1024;

  private final ManifestBuilder manifest;
  private final ProgressListener progress;
  private final Clock clock;
  private final Map<Long, LockInfo> locks = new LinkedHashMap<>();
  private final NavigableMap<Key, Long> remaining = new TreeMap<>();
  private final Set<Key> unresolvableKeys = new TreeSet<>();
  private RawFormat format;
  private long progressNanos;
  private String retryReason = "";

  BackupState(ManifestBuilder manifest, ProgressListener progress, Clock clock) {
    this.manifest = manifest;
    this.progress = progress;
    this.clock = clock;
    this.format = manifest.progress().rawFormat();
    this.progressNanos = clock.monotonicNanos();
  }

  /// Starts reporting progress, with the weight of each Region by its start key.
  synchronized void begin(Map<Key, Long> weights) {
    remaining.putAll(weights);
    progress.begin("backup", sum(weights));
  }

  private static long sum(Map<Key, Long> weights) {
    return weights.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Throws [CairnException] if the response has an error that a retry will not fix.
  ///
  /// @param store names the sender in errors
  synchronized void accept(String store, BackupResponse response) {
    var error = response.getError();
    if (error.hasRegionError()) {
      retryBecause(store + ": " + error.getMsg());
    } else if (error.getKvError().hasLocked()) {
      format = rawFormat(response.getApiVersion());
      for (var lock : response.getCairnLocksList()) {
        if (locks.size() < LOCKS_MAX) {
          locks.putIfAbsent(lock.getLockVersion(), lock);
        }
      }
    } else if (response.hasError()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, store + ": " + error.getMsg());
    } else if (!response.hasCairnSegment()) {
      markProgress();
      progress.advance(0, response.getCairnReadBytes());
    } else if (manifest.add(segment(response), rawFormat(response.getApiVersion()))) {
      format = rawFormat(response.getApiVersion());
      markProgress();
      var range = segment(response).range();
      var done =
          range.end().isEmpty()
              ? remaining.tailMap(range.start())
              : remaining.subMap(range.start(), range.end());
      progress.advance(sum(done), 0);
      done.clear();
    }
  }

  private Segment segment(BackupResponse response) {
    var range =
        new KeyRange(
            Key.of(response.getStartKey().toByteArray()),
            Key.of(response.getEndKey().toByteArray()));
    var snapshot = response.getCairnSegment();
    var files =
        response.getFilesList().stream()
            .map(file ->
                new FileRef(
                    file.getName(),
                    file.getSize(),
                    file.getCairnChecksum(),
                    file.getTotalKvs(),
                    file.getTotalBytes(),
                    false))
            .toList();
    var damagedKeys =
        Stream.concat(
                snapshot.getDamagedKeysList().stream().map(key -> Key.of(key.toByteArray())),
                unresolvableKeys.stream())
            .distinct()
            .sorted()
            .limit(DamagedKeys.NAMED_MAX)
            .toList();
    return new Segment(
        range,
        Position.ofSnapshot(snapshot.getEpochVersion(), snapshot.getAppliedIndex()),
        snapshot.getRawPairs(),
        files,
        damagedKeys);
  }

  private static RawFormat rawFormat(APIVersion version) {
    return switch (version) {
      case V1 -> RawFormat.V1;
      case V1TTL -> RawFormat.V1TTL;
      case V2 -> RawFormat.V2;
      default ->
          throw new CairnException(ErrorCode.REQUEST_FAILED, "a store has an unknown API version");
    };
  }

  ManifestBuilder manifest() {
    return manifest;
  }

  ProgressFile snapshot() {
    return manifest.progress();
  }

  /// The format that the stores last reported.
  synchronized RawFormat format() {
    return format;
  }

  List<KeyRange> gaps() {
    return manifest.gaps();
  }

  /// Removes and returns one lock of each transaction that blocked a store.
  synchronized List<LockInfo> takeLocks() {
    var taken = List.copyOf(locks.values());
    locks.clear();
    return taken;
  }

  /// Has all further segments name a key as damaged, because the outcome of its lock is unknown.
  /// Any of them may lack a change of that transaction, also if the backup is resumed later.
  synchronized void addUnresolvableKey(Key key) {
    if (unresolvableKeys.size() < DamagedKeys.NAMED_MAX) {
      unresolvableKeys.add(key);
    }
  }

  synchronized void markProgress() {
    progressNanos = clock.monotonicNanos();
  }

  /// The time since the last progress.
  synchronized Duration idleTime() {
    return Duration.ofNanos(clock.monotonicNanos() - progressNanos);
  }

  synchronized void retryBecause(String reason) {
    retryReason = reason;
  }

  synchronized void clearRetryReason() {
    retryReason = "";
  }

  /// The latest reason why a range was left uncovered.
  synchronized String retryReason() {
    return retryReason.isEmpty() ? "no store leads it" : retryReason;
  }
}
