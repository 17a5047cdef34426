package dev.cairn.backup.cluster;

import com.google.common.hash.Hashing;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.backup.restore.FilteredSource;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import kvproto.cairnpb.RestoreDescribeResponse;
import org.jspecify.annotations.Nullable;

/// Runs the steps of a restore in their order, and decides which of them a rerun repeats. The other
/// `Restore` classes do the work of each step. Blocking.
///
/// Before it changes the cluster, it makes every check that needs no data file's content. A large
/// source is then read once: each file is verified as it is loaded, and a bad one undoes the load.
/// Otherwise a first pass verifies all files. PD holds the restore's state, so that a rerun
/// continues after a failure, once a [ResumeCheck] has found no writes of clients.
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
  /// @param overwrite whether a resumed restore may discard what clients have written
  /// @param onlyPrefix restores only the keys that have it in the backup; empty for all
  public record Options(
      Key prefix,
      int concurrency,
      Duration retryTimeout,
      boolean forceTimestamp,
      long checkFirstBytes,
      boolean overwrite,
      Key onlyPrefix) {
    /// With a size whose first pass takes a few seconds.
    public Options(Key prefix, int concurrency, Duration retryTimeout, boolean forceTimestamp) {
      this(prefix, concurrency, retryTimeout, forceTimestamp, 256 << 20, false, Key.EMPTY);
    }

    public Options withOverwrite(boolean allowed) {
      return new Options(
          prefix, concurrency, retryTimeout, forceTimestamp, checkFirstBytes, allowed, onlyPrefix);
    }

    public Options withOnlyPrefix(Key only) {
      return new Options(
          prefix, concurrency, retryTimeout, forceTimestamp, checkFirstBytes, overwrite, only);
    }

    /// Whether the target is not limited to a prefix. Otherwise the cluster may have clients.
    boolean isWhole() {
      return prefix.isEmpty() && onlyPrefix.isEmpty();
    }
  }

  /// A finished and verified restore.
  ///
  /// @param bytes the size of the keys and values
  /// @param resumed whether an earlier run had started it
  /// @param skippedParts how many of the `parts` earlier runs had written
  /// @param definitions how many were restored besides keyspaces; empty if the backup has no record
  ///   of them
  public record Result(
      RestoreTask task,
      long keys,
      long bytes,
      long checksum,
      boolean resumed,
      int parts,
      int skippedParts,
      List<String> warnings,
      OptionalInt definitions) {}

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
  public static @Nullable RestoreTask unfinished(ClusterConnection cluster, Duration retryTimeout) {
    return journal(cluster, retryTimeout).task();
  }

  /// Starts or continues the restore of `source`, and records the [RestoreTask#givenTime].
  public Result run(BackupSource source, String givenTime) {
    var only = options.onlyPrefix();
    return new Run(
            only.isEmpty() ? source : new FilteredSource(source, new PrefixFilter(only)), givenTime)
        .complete();
  }

  /// One run of the command.
  private final class Run {
    private final LongSupplier nowSeconds;
    private final long startSeconds;
    private final BackupSource source;
    private final List<BackupSource.Part> parts;
    private final long bytes;
    private final RestoreKeys keys;
    private final RestoreDescribeResponse stores;
    private final boolean isResumed;
    private final RestoreTask task;
    private final RestoreKeyspaces keyspaces;
    private final RestoreSurvey survey;
    private final RestoreLoader loader;
    private final List<String> warnings;
    private final RestoreFinisher finisher;
    private boolean isReloaded;

    Run(BackupSource source, String givenTime) {
      var format = source.rawFormat();
      this.source = source;
      parts = source.parts();
      bytes = RestoreLoader.size(parts);
      keys = new RestoreKeys(format, options.prefix(), options.onlyPrefix(), source.extent());
      stores = checkStores(source, bytes > options.checkFirstBytes());
      warnings = new ArrayList<>(source.warnings());
      finisher = new RestoreFinisher(cluster, journal.retries(), warnings::add);
      nowSeconds = expiryTime(format, warnings);
      startSeconds = nowSeconds.getAsLong();
      var earlier = journal.task();
      isResumed = earlier != null;
      task = identify(source, givenTime, earlier);
      keyspaces = new RestoreKeyspaces(admin, source.definitions().keyspaces());
      survey = newSurvey();
      var input =
          new RestoreLoader.Input(
              source,
              keys,
              task.commitTs(),
              options.concurrency(),
              nowSeconds,
              isResumed && options.overwrite());
      loader = new RestoreLoader(input, target, survey, progress);
    }

    private RestoreSurvey newSurvey() {
      return new RestoreSurvey(keys, task.commitTs(), stores.getMaxKeySize(), startSeconds, bytes);
    }

    Result complete() {
      keyspaces.check();
      if (!isResumed) {
        // Fail before the long read where the ranges do not depend on it.
        requireEmpty(keys.targetRanges(List.of()), nowSeconds);
      }
      var verified = journal.verifiedChecksum();
      var remaining = isResumed ? journal.unfinished(parts) : parts;
      boolean protectsWrites = isResumed && verified.isEmpty() && !options.overwrite();
      boolean checksFirst =
          protectsWrites
              || bytes <= options.checkFirstBytes()
              || !canUndo(stores)
              || !source.checkFilesExist();
      if (protectsWrites) {
        checkSourceAndTarget(Set.copyOf(remaining));
      } else {
        loader.check(
            checksFirst
                ? parts
                : parts.stream().filter(Predicate.not(Set.copyOf(remaining)::contains)).toList(),
            (_, _) -> {});
      }
      var ranges = keys.targetRanges(survey.heads());
      if (!isResumed) {
        requireEmpty(ranges, nowSeconds);
        advanceTimestamp(task.commitTs());
        if (options.isWhole()) {
          startHistory(ranges);
        }
        journal.begin(task);
      }
      try {
        finisher.revoke(source.definitions().revokedKeys());
        if (verified.isEmpty()) {
          load(remaining, checksFirst);
        }
        long checksum =
            verified.orElseGet(() -> verify(ranges, isResumed && options.overwrite()).value());
        journal.markVerified(task, checksum);
        var definitions = finish();
        if (survey.keyCount() == 0 && !options.onlyPrefix().isEmpty()) {
          warnings.add("the backup has no keys with the --only-prefix");
        }
        if (loader.expiredPairs() > 0) {
          warnings.add(
              String.format(
                  Locale.ROOT,
                  "%,d raw pairs had expired or were deleted, and were left out",
                  loader.expiredPairs()));
        }
        return new Result(
            task,
            survey.keyCount(),
            survey.bytes(),
            checksum,
            isResumed,
            parts.size(),
            isReloaded ? 0 : parts.size() - remaining.size(),
            warnings,
            definitions);
      } catch (UnusableDataException unusable) {
        throw checksFirst
            ? unfinishedError(unusable.getMessage(), unusable)
            : undo(
                loader, isResumed ? parts : loader.started(), ranges, task, unusable, nowSeconds);
      } catch (CairnException failed) {
        throw unfinishedError(failed.getMessage(), failed);
      }
    }

    /// Records the break in history, unless only a range of raw keys is restored: the rest of the
    /// cluster may then have change feeds, which must go on.
    private void startHistory(List<KeyRange> ranges) {
      if (!source.coversTransactions() && !ranges.contains(KeyRange.ALL)) {
        return;
      }
      var breaks = new BreakClient(cluster.pd(), journal.retries());
      for (var range : ranges) {
        var _ = PdClient.await(breaks.startHistory(HistoryBreak.Cause.RESTORE, range));
      }
    }

    /// Reads all parts, and throws if clients have written to the target.
    private void checkSourceAndTarget(Set<BackupSource.Part> unfinished) {
      var check = new ResumeCheck(target, task.commitTs(), newSurvey(), nowSeconds);
      loader.check(
          parts,
          (part, pairs) -> {
            if (unfinished.contains(part)) {
              check.lookUp(pairs);
            }
          });
      long liveAt = checksumTime();
      var expected = survey.checksum(liveAt);
      progress.begin("compare", expected.bytes());
      var ranges = cut(keys.targetRanges(survey.heads()), survey.splitKeys());
      check.requireNoOtherChanges(checksum(ranges, liveAt), expected, liveAt);
      if (check.mayMissRawDeletions()) {
        warnings.add(
            "the earlier run had loaded only some raw keys of a part; if a client has deleted one of them since, it is restored again");
      }
    }

    private long checksumTime() {
      long now = nowSeconds.getAsLong();
      return RestoreSurvey.checksumTime(now + (now - startSeconds) + EXPIRY_MARGIN.toSeconds());
    }

    private void load(List<BackupSource.Part> remaining, boolean isChecked) {
      if (remaining.size() == parts.size()) {
        var bounds = isChecked ? survey.splitKeys() : RestoreSplitter.boundsOf(parts);
        new RestoreSplitter(cluster.pd(), progress).split(bounds, warnings::add);
      }
      if (isChecked) {
        // In a live cluster, another keyspace could otherwise take an id that the keys use.
        restoreKeyspaces();
      }
      write(remaining);
      if (!isChecked) {
        restoreKeyspaces();
      }
    }

    private void restoreKeyspaces() {
      keyspaces.apply(options.isWhole());
      warnings.addAll(
          keyspaces.reserveIds(
              new DefinitionsClient(cluster.pd(), journal.retries()),
              source.definitions().keyspaceIdFloor(),
              survey.heads()));
    }

    private void write(List<BackupSource.Part> some) {
      long ingestBytes = bytes > INGESTED_BYTES_MIN ? stores.getIngestBytes() : 0;
      loader.write(some, ingestBytes, part -> journal.finishPart(task, part));
    }

    /// @param overwrites whether to start over if the target differs. Writing the keys again would
    ///   remove neither the other keys nor the newer versions that clients have written.
    private PairChecksum verify(List<KeyRange> ranges, boolean overwrites) {
      long liveAt = checksumTime();
      var expected = survey.checksum(liveAt);
      progress.begin("verify", expected.bytes());
      var actual = checksum(cut(ranges, survey.splitKeys()), liveAt);
      if (actual.matches(expected)) {
        return actual;
      }
      if (!overwrites) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "verification failed: the target has %s, but the backup has %s; stop the clients of the target, and add --overwrite to discard what they have written"
                .formatted(actual, expected));
      }
      journal.forgetParts(task);
      isReloaded = true;
      progress.begin("clear", ranges.size());
      warnings.add(
          "clients had written to the target since the restore began; their changes were deleted");
      for (var range : ranges) {
        target.clear(range, () -> journal.requireCurrent(task));
        progress.advance(1, 0);
      }
      write(parts);
      return verify(ranges, false);
    }

    private OptionalInt finish() {
      progress.begin("finish", 1);
      var definitions = source.definitions();
      int restored = 0;
      if (options.isWhole()) {
        restored = finisher.restore(definitions);
        if (source.coversTransactions()) {
          finisher.discardHistory(task.commitTs());
        }
      } else {
        finisher.skip(definitions.items(), "they would apply outside the prefix");
      }

      journal.finish(task);
      progress.advance(1, 0);
      return definitions.isRecorded() ? OptionalInt.of(restored) : OptionalInt.empty();
    }
  }

  /// Whether a load could be undone without a trace. Under a prefix the cluster has clients, and a
  /// log backup would keep the versions.
  private boolean canUndo(RestoreDescribeResponse stores) {
    return stores.getIngestBytes() > 0
        && options.isWhole()
        && !new LogTaskAdmin(cluster.pd()).status().hasTask();
  }

  /// Deletes what was loaded, and returns the error to report.
  private CairnException undo(
      RestoreLoader loader,
      List<BackupSource.Part> parts,
      List<KeyRange> ranges,
      RestoreTask task,
      UnusableDataException cause,
      LongSupplier nowSeconds) {
    try {
      journal.forgetParts(task);
      loader.undo(parts);
      for (var range : ranges) {
        target.requireEmpty(range, nowSeconds.getAsLong(), "a client may have written it");
      }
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

  /// Checks the raw format and returns the limits of the stores.
  private RestoreDescribeResponse checkStores(BackupSource source, boolean isLarge) {
    var format = source.rawFormat();
    var stores = isLarge ? target.describeForIngest() : target.describe();
    if (!stores.getRawFormat().equals(format.name())) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the backup has raw format %s, but the target has %s; %s"
              .formatted(format, stores.getRawFormat(), source.formatAdvice()));
    }
    return stores;
  }

  /// Returns the restore to continue, or a new one whose commit ts is after the source's.
  private RestoreTask identify(
      BackupSource source, String givenTime, @Nullable RestoreTask earlier) {
    var origin = source.origin();
    var task =
        new RestoreTask(
            origin.clusterId(),
            origin.backupTs(),
            source.timestamp(),
            HexFormat.of().formatHex(options.prefix().bytes()),
            Math.max(timestamp(), origin.newestTs() + 1),
            origin.digest() ^ digest(options.onlyPrefix()),
            givenTime);
    if (earlier != null && !earlier.isSameRestore(task)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the restore of %s is unfinished, and this command would restore other data; %s, or give it up with 'cairn restore abort'"
              .formatted(
                  earlier.describe(),
                  earlier.restoredTs() == task.restoredTs()
                          || earlier.restoredTs() == earlier.backupTs()
                      ? "repeat its command"
                      : "continue it with --to " + earlier.restoredTs()));
    }
    return earlier == null ? task : earlier;
  }

  /// Makes restores with different filters different tasks.
  private static long digest(Key onlyPrefix) {
    return onlyPrefix.isEmpty() ? 0 : Hashing.sha256().hashBytes(onlyPrefix.bytes()).asLong();
  }

  private void requireEmpty(List<KeyRange> ranges, LongSupplier nowSeconds) {
    var advice =
        options.isWhole()
            ? "restore into a new cluster, or beside the existing data with --into-prefix"
            : options.prefix().isEmpty()
                ? "restore beside the existing keys with --into-prefix, or change them with 'cairn undo'"
                : "choose an --into-prefix that no key starts with";
    ranges.forEach(range -> target.requireEmpty(range, nowSeconds.getAsLong(), advice));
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

  private PairChecksum checksum(List<KeyRange> ranges, long liveAt) {
    var total = new PairChecksum();
    RestoreTasks.forEach(
        ranges,
        options.concurrency(),
        range -> {
          var sum = target.checksum(range, liveAt, progress);
          synchronized (total) {
            total.add(sum);
          }
        });
    return total;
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

  /// The Unix time by which the target's raw pairs expire. Any clock will do if none can expire.
  private LongSupplier expiryTime(RawFormat format, List<String> warnings) {
    return format.hasExpiry()
        ? ExpiryClock.of(cluster.pd(), journal.retries(), env.clock(), warnings::add)
            ::earliestSeconds
        : () -> TimeUnit.MILLISECONDS.toSeconds(env.clock().wallMillis());
  }
}
