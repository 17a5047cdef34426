package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores a [RestoreSource] into a cluster. Blocking.
///
/// It reads the source twice. The first pass verifies the files and computes the expected checksum;
/// the cluster is changed only after it and all other checks have passed. From then on PD holds the
/// restore's state, so that a rerun continues after a failure.
public final class RestoreJob {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);

  /// The size of a write request.
  private static final long BATCH_BYTES = 1 << 20;

  private static final int RECORD_OVERHEAD_BYTES = 32;
  private static final int SPLIT_BATCH_KEYS = 32;
  private static final int SPLIT_RETRIES = 4;

  /// Verification leaves out pairs that expire this soon, plus the time that the restore has taken.
  private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(5);

  private final ClusterConnection cluster;
  private final PdAdmin admin;
  private final Env env;
  private final Options options;
  private final ProgressListener progress;
  private final RestoreTarget target;
  private final RestoreJournal journal;

  /// How to restore.
  ///
  /// @param prefix goes in front of every key; empty for none
  /// @param concurrency how many parts are read at a time; twice as many writes are in flight
  /// @param retryTimeout how long one request is retried
  /// @param forceTimestamp whether PD's timestamp may advance by more than a day
  public record Options(
      Key prefix, int concurrency, Duration retryTimeout, boolean forceTimestamp) {}

  /// A finished and verified restore.
  ///
  /// @param bytes the size of the keys and values
  /// @param resumed whether an earlier run had started it
  /// @param skippedParts how many of the `parts` earlier runs had written
  public record Result(
      RestoreTask task,
      long keys,
      long bytes,
      long checksum,
      boolean resumed,
      int parts,
      int skippedParts,
      List<String> warnings) {}

  public RestoreJob(
      ClusterConnection cluster,
      PdAdmin admin,
      Env env,
      Options options,
      ProgressListener progress) {
    this.cluster = cluster;
    this.admin = admin;
    this.env = env;
    this.options = options;
    this.progress = progress;
    this.target = new RestoreTarget(cluster, options.retryTimeout(), ATTEMPT_TIMEOUT);
    this.journal = journal(cluster, options.retryTimeout());
  }

  /// Forgets the cluster's unfinished restore, whose data stays. Returns whether there was one.
  public static boolean abort(ClusterConnection cluster, Duration retryTimeout) {
    return journal(cluster, retryTimeout).clear();
  }

  private static RestoreJournal journal(ClusterConnection cluster, Duration retryTimeout) {
    return new RestoreJournal(cluster.pd(), PdRetries.forJob(retryTimeout, ATTEMPT_TIMEOUT));
  }

  /// The cluster's unfinished restore, or null.
  public @Nullable RestoreTask unfinished() {
    return journal.task();
  }

  /// Starts or continues the restore of `source`.
  public Result run(RestoreSource source) {
    long startSeconds = nowSeconds();
    var manifest = source.manifest();
    var keys = new RestoreKeys(manifest.rawFormat(), options.prefix());
    int keyBytesMax = checkStores(manifest.rawFormat());
    long newestTs = Math.max(source.timestamp(), manifest.finishedTs());
    var earlier = journal.task();
    var task = identify(source, newestTs, earlier);
    var keyspaces = new RestoreKeyspaces(admin, manifest.keyspaces());
    keyspaces.check();
    if (earlier == null) {
      // Fail before the long read where the ranges do not depend on it.
      requireEmpty(keys.targetRanges(List.of()));
    }
    var survey = survey(source, keys, task, keyBytesMax);
    var ranges = keys.targetRanges(survey.heads());
    if (earlier == null) {
      requireEmpty(ranges);
      advanceTimestamp(task.commitTs());
      journal.begin(task);
    }

    var warnings = new ArrayList<>(source.warnings());
    var parts = source.parts();
    var remaining = journal.unfinished(parts);
    var bounds = survey.splitKeys();
    PairChecksum checksum;
    try {
      keyspaces.apply(options.prefix().isEmpty());
      for (int id : keyspaces.undefined(survey.heads())) {
        warnings.add(
            "keys of keyspace id %d were restored, but the full backup does not define it; create keyspaces in their original order with 'cairn ctl keyspace create'"
                .formatted(id));
      }
      if (remaining.size() == parts.size()) {
        split(bounds, warnings::add);
      }
      write(source, remaining, keys, task);
      checksum = verify(task, survey, cut(ranges, bounds), startSeconds);
      journal.finish(task);
    } catch (CairnException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          failed.getMessage()
              + "; the restore is unfinished: repeat the command to continue, or give it up with 'cairn restore abort'",
          failed);
    }
    return new Result(
        task,
        survey.keyCount(),
        survey.bytes(),
        checksum.value(),
        earlier != null,
        parts.size(),
        parts.size() - remaining.size(),
        warnings);
  }

  /// Checks the raw format and returns the longest key that the stores accept.
  private int checkStores(RawFormat format) {
    var stores = target.describe();
    if (!stores.getRawFormat().equals(format.name())) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the backup has raw format %s, but the target has %s; its storage.api-version and storage.enable-ttl must match those of the cluster that was backed up"
              .formatted(format, stores.getRawFormat()));
    }
    return stores.getMaxKeySize();
  }

  /// Returns the restore to continue, or a new one whose commit ts is after `newestTs`.
  private RestoreTask identify(RestoreSource source, long newestTs, @Nullable RestoreTask earlier) {
    var task =
        new RestoreTask(
            source.manifest().clusterId(),
            source.manifest().backupTs(),
            source.timestamp(),
            HexFormat.of().formatHex(options.prefix().bytes()),
            Math.max(timestamp(), newestTs + 1));
    if (earlier != null && !earlier.isSameRestore(task)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the restore of %s is unfinished; repeat its command, or give it up with 'cairn restore abort'"
              .formatted(earlier.describe()));
    }
    return earlier == null ? task : earlier;
  }

  private void requireEmpty(List<KeyRange> ranges) {
    var advice =
        options.prefix().isEmpty()
            ? "restore into a new cluster, or beside the existing data with --prefix"
            : "choose a --prefix that no key starts with";
    ranges.forEach(range -> target.requireEmpty(range, nowSeconds(), advice));
  }

  private RestoreSurvey survey(
      RestoreSource source, RestoreKeys keys, RestoreTask task, int keyBytesMax) {
    var parts = source.parts();
    var survey = new RestoreSurvey(keys, task.commitTs(), keyBytesMax, nowSeconds(), size(parts));
    progress.begin("check", size(parts));
    RestoreTasks.forEach(
        parts,
        options.concurrency(),
        part -> {
          var meter = new PartMeter(part);
          source.read(
              part,
              records -> meter.advance(survey.add(RestorePair.of(records, keys, nowSeconds()))));
          meter.finish();
        });
    return survey;
  }

  private void advanceTimestamp(long commitTs) {
    if (timestamp() > commitTs) {
      return;
    }
    try {
      admin.resetTimestamp(commitTs, options.forceTimestamp());
    } catch (CairnException refused) {
      // PD also refuses a timestamp that has passed since the check.
      if (timestamp() <= commitTs) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "cannot advance PD's timestamp past the backup: %s (if the backup's time is correct, repeat the command with --force-timestamp)"
                .formatted(refused.getMessage()),
            refused);
      }
    }
  }

  /// Splitting only speeds the restore up, as stores split large Regions themselves.
  private void split(List<Key> bounds, Consumer<String> warnings) {
    if (bounds.isEmpty()) {
      return;
    }
    // Guards come first, so that an interruption leaves no undecodable bound without them.
    var ordered =
        bounds.stream()
            .sorted(Comparator.comparing(bound -> !RegionBounds.isDecodable(bound)))
            .map(bound -> ByteString.copyFrom(bound.bytes()))
            .toList();
    progress.begin("split", ordered.size());
    for (int from = 0; from < ordered.size(); from += SPLIT_BATCH_KEYS) {
      var batch = ordered.subList(from, Math.min(ordered.size(), from + SPLIT_BATCH_KEYS));
      try {
        long percent = PdClient.await(cluster.pd().splitRegions(batch, SPLIT_RETRIES, true));
        if (percent < 100) {
          warnings.accept("pre-splitting stopped early: PD completed " + percent + " % of a step");
          return;
        }
      } catch (CairnException failed) {
        warnings.accept("pre-splitting stopped early: " + failed.getMessage());
        return;
      }
      progress.advance(batch.size(), 0);
    }
  }

  private void write(
      RestoreSource source, List<RestoreSource.Part> parts, RestoreKeys keys, RestoreTask task) {
    var writeSlots = new Semaphore(2 * options.concurrency(), true);
    progress.begin("restore", size(parts));
    RestoreTasks.forEach(
        parts,
        options.concurrency(),
        part -> {
          var meter = new PartMeter(part);
          try (var writes = new RestoreTasks(writeSlots)) {
            source.read(
                part,
                records -> {
                  for (var batch : batches(RestorePair.of(records, keys, nowSeconds()))) {
                    writes.start(() -> {
                      target.write(batch, keys.format(), task.commitTs());
                      meter.advance(batch.stream().mapToLong(RestorePair::size).sum());
                    });
                  }
                });
            writes.awaitAll();
          }
          journal.finishPart(task, part);
          meter.finish();
        });
  }

  /// Sorts pairs and cuts them into requests.
  private static List<List<RestorePair>> batches(List<RestorePair> pairs) {
    var batches = new ArrayList<List<RestorePair>>();
    long bytes = BATCH_BYTES;
    for (var pair : pairs.stream().sorted(Comparator.comparing(RestorePair::key)).toList()) {
      long size = pair.size() + RECORD_OVERHEAD_BYTES;
      if (bytes + size > BATCH_BYTES) {
        batches.add(new ArrayList<>());
        bytes = 0;
      }
      batches.getLast().add(pair);
      bytes += size;
    }
    return batches;
  }

  private PairChecksum verify(
      RestoreTask task, RestoreSurvey survey, List<KeyRange> ranges, long startSeconds) {
    long now = nowSeconds();
    long liveAt =
        RestoreSurvey.checksumTime(now + (now - startSeconds) + EXPIRY_MARGIN.toSeconds());
    var expected = survey.checksum(liveAt);
    var actual = new PairChecksum();
    progress.begin("verify", expected.bytes());
    RestoreTasks.forEach(
        ranges,
        options.concurrency(),
        range -> {
          var sum = target.checksum(range, liveAt, progress);
          synchronized (actual) {
            actual.add(sum);
          }
        });
    if (!actual.matches(expected)) {
      journal.forgetParts(task);
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "verification failed: the target has %s, but the backup has %s; check that no client writes to the target"
              .formatted(actual, expected));
    }
    return actual;
  }

  /// Cuts ranges at ascending bounds.
  private static List<KeyRange> cut(List<KeyRange> ranges, List<Key> bounds) {
    var pieces = new ArrayList<KeyRange>();
    for (var range : ranges) {
      var start = range.start();
      for (var bound : bounds) {
        if (range.contains(bound) && !bound.equals(start)) {
          pieces.add(new KeyRange(start, bound));
          start = bound;
        }
      }
      pieces.add(new KeyRange(start, range.end()));
    }
    return pieces;
  }

  private static long size(List<RestoreSource.Part> parts) {
    return parts.stream().mapToLong(RestoreSource.Part::dataBytes).sum();
  }

  private long timestamp() {
    return PdClient.await(cluster.pd().timestamp());
  }

  private long nowSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(env.clock().wallMillis());
  }

  /// Reports exactly a part's `dataBytes`, although its live pairs may be smaller or larger.
  private final class PartMeter {
    private long unitsLeft;

    PartMeter(RestoreSource.Part part) {
      unitsLeft = part.dataBytes();
    }

    synchronized void advance(long bytes) {
      long units = Math.min(bytes, unitsLeft);
      unitsLeft -= units;
      progress.advance(units, bytes);
    }

    synchronized void finish() {
      progress.advance(unitsLeft, 0);
    }
  }
}
