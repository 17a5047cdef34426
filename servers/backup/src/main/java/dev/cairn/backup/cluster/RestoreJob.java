package dev.cairn.backup.cluster;

import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import kvproto.cairnpb.RestoreDescribeResponse;
import org.jspecify.annotations.Nullable;

/// Restores a [RestoreSource] into a cluster. Blocking.
///
/// Before it changes the cluster, it makes every check that needs no data file's content. A large
/// source is then read once: each file is verified as it is loaded, and a bad one undoes the load.
/// Otherwise a first pass verifies all files. PD holds the restore's state, so that a rerun
/// continues after a failure.
public final class RestoreJob {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);

  /// A smaller source is not worth any files.
  private static final long INGESTED_BYTES_MIN = 1 << 20;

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
  /// @param concurrency how many parts are read at a time
  /// @param retryTimeout how long one request is retried
  /// @param forceTimestamp whether PD's timestamp may advance by more than a day
  /// @param checkFirstBytes a source up to this size is verified before anything is written
  public record Options(
      Key prefix,
      int concurrency,
      Duration retryTimeout,
      boolean forceTimestamp,
      long checkFirstBytes) {
    /// With a size whose first pass takes a few seconds.
    public Options(Key prefix, int concurrency, Duration retryTimeout, boolean forceTimestamp) {
      this(prefix, concurrency, retryTimeout, forceTimestamp, 256 << 20);
    }
  }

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
    var parts = source.parts();
    long bytes = RestoreLoader.size(parts);
    boolean isLarge = bytes > options.checkFirstBytes();
    var stores = checkStores(manifest.rawFormat(), isLarge);
    long newestTs = Math.max(source.timestamp(), manifest.finishedTs());
    var earlier = journal.task();
    var task = identify(source, newestTs, earlier);
    var keyspaces = new RestoreKeyspaces(admin, manifest.keyspaces());
    keyspaces.check();
    if (earlier == null) {
      // Fail before the long read where the ranges do not depend on it.
      requireEmpty(keys.targetRanges(List.of()));
    }

    var remaining = earlier == null ? parts : journal.unfinished(parts);

    var survey =
        new RestoreSurvey(keys, task.commitTs(), stores.getMaxKeySize(), nowSeconds(), bytes);
    var input =
        new RestoreLoader.Input(
            source, keys, task.commitTs(), options.concurrency(), this::nowSeconds);
    var loader = new RestoreLoader(input, target, survey, progress);
    boolean checksFirst = !isLarge || !canUndo(stores) || !source.checkFilesExist();
    loader.check(
        checksFirst
            ? parts
            : parts.stream().filter(Predicate.not(Set.copyOf(remaining)::contains)).toList());
    var ranges = keys.targetRanges(survey.heads());
    if (earlier == null) {
      requireEmpty(ranges);
      advanceTimestamp(task.commitTs());
      journal.begin(task);
    }

    var warnings = new ArrayList<>(source.warnings());
    PairChecksum checksum;
    try {
      if (remaining.size() == parts.size()) {
        var bounds = checksFirst ? survey.splitKeys() : RestoreSplitter.boundsOf(parts);
        new RestoreSplitter(cluster.pd(), progress).split(bounds, warnings::add);
      }
      if (checksFirst) {
        // In a live cluster, another keyspace could otherwise take an id that the keys use.
        keyspaces.apply(options.prefix().isEmpty());
      }
      long ingestBytes = bytes > INGESTED_BYTES_MIN ? stores.getIngestBytes() : 0;
      loader.write(remaining, ingestBytes, part -> journal.finishPart(task, part));
      if (!checksFirst) {
        keyspaces.apply(true);
      }
      keyspaces.undefined(survey.heads()).forEach(id -> warnings.add(undefinedKeyspace(id)));
      checksum = verify(task, survey, cut(ranges, survey.splitKeys()), startSeconds);
      journal.finish(task);
    } catch (UnusableDataException unusable) {
      throw checksFirst
          ? unfinishedError(unusable.getMessage(), unusable)
          : undo(loader, earlier == null ? loader.started() : parts, task, unusable);
    } catch (CairnException failed) {
      throw unfinishedError(failed.getMessage(), failed);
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

  /// Whether a load could be undone without a trace. Under a prefix the cluster has clients, and a
  /// log backup would keep the versions.
  private boolean canUndo(RestoreDescribeResponse stores) {
    return stores.getIngestBytes() > 0
        && options.prefix().isEmpty()
        && !new LogTaskAdmin(cluster.pd()).status().hasTask();
  }

  /// Deletes what was loaded, and returns the error to report.
  private CairnException undo(
      RestoreLoader loader,
      List<RestoreSource.Part> parts,
      RestoreTask task,
      UnusableDataException cause) {
    try {
      journal.forgetParts(task);
      loader.undo(parts);
      target.requireEmpty(KeyRange.ALL, nowSeconds(), "a client may have written it");
      journal.finish(task);
      return new UnusableDataException(cause.getMessage() + "; nothing was restored", cause);
    } catch (CairnException failed) {
      return unfinishedError(
          cause.getMessage() + "; while deleting the restored keys: " + failed.getMessage(),
          failed);
    }
  }

  private static CairnException unfinishedError(@Nullable String reason, CairnException cause) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        reason
            + "; the restore is unfinished: repeat the command to continue, or give it up with 'cairn restore abort'",
        cause);
  }

  private static String undefinedKeyspace(int id) {
    return "keys of keyspace id %d were restored, but the full backup does not define it; create keyspaces in their original order with 'cairn ctl keyspace create'"
        .formatted(id);
  }

  /// Checks the raw format and returns the limits of the stores.
  private RestoreDescribeResponse checkStores(RawFormat format, boolean isLarge) {
    var stores = isLarge ? target.describeForIngest() : target.describe();
    if (!stores.getRawFormat().equals(format.name())) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the backup has raw format %s, but the target has %s; its storage.api-version and storage.enable-ttl must match those of the cluster that was backed up"
              .formatted(format, stores.getRawFormat()));
    }
    return stores;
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

  private long timestamp() {
    return PdClient.await(cluster.pd().timestamp());
  }

  private long nowSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(env.clock().wallMillis());
  }
}
