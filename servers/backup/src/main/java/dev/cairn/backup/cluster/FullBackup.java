package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.backup.BackupRequest;
import kvproto.backup.CairnBackupOptions;
import kvproto.keyspacepb.GetAllKeyspacesRequest;
import kvproto.keyspacepb.GetAllKeyspacesResponse;
import kvproto.keyspacepb.KeyspaceGrpc;

/// Takes or resumes a full backup of a cluster.
///
/// Each round asks all stores for the ranges that are still uncovered, and each store backs up what
/// it leads. Splits, merges, leader changes, locks and dead stores only leave gaps for the next
/// round. The manifest is written when there are none.
public final class FullBackup {
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);
  private static final Duration PD_TIMEOUT_MIN = Duration.ofSeconds(15);
  private static final Duration PD_ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
  private static final int GAPS_PER_ROUND = 1024;
  private static final int REGIONS_PER_SCAN = 1024;

  /// How to take the backup.
  ///
  /// @param bytesPerSecond the limit on the keys and values that each store reads; 0 for none
  /// @param concurrency the Regions that each store reads at once
  /// @param retryTimeout how long to retry without any progress
  public record Options(
      StorageConfig storage, long bytesPerSecond, int concurrency, Duration retryTimeout) {}

  /// A finished backup. It may lack keys; see [FullManifest#incompleteness].
  ///
  /// @param resumed whether an earlier command had written a part of it
  public record Result(FullManifest manifest, boolean resumed) {}

  /// A failure after which the backup can be resumed.
  static final class ResumableException extends CairnException {
    private static final long serialVersionUID = 1;

    private final CairnException failure;

    ResumableException(CairnException failure) {
      super(
          failure.code(),
          failure.getMessage() + ". Run the same command again to resume the backup",
          failure);
      this.failure = failure;
    }

    /// The failure without the advice for the command's user.
    CairnException failure() {
      return failure;
    }
  }

  private final ClusterConnection cluster;
  private final Env env;
  private final Options options;

  private final BackupLocation location;
  private final GcHold gcHold;
  private final BackupState state;
  private Deadline nextSave;

  private FullBackup(
      ClusterConnection cluster,
      Env env,
      Options options,
      BackupLocation location,
      GcHold gcHold,
      BackupState state) {
    this.cluster = cluster;
    this.env = env;
    this.options = options;

    this.location = location;
    this.gcHold = gcHold;
    this.state = state;
    this.nextSave = Deadline.in(SAVE_INTERVAL, env.clock());
  }

  /// Blocks until the backup is finished. Throws [CairnException] if it fails; it can then be
  /// resumed, unless nothing was backed up.
  ///
  /// @param regionMebibytes the estimated sizes by Region id, which weight the progress
  public static Result run(
      ClusterConnection cluster,
      Env env,
      Options options,
      ProgressListener progress,
      Map<Long, Long> regionMebibytes) {
    try (var storage = Storages.open(options.storage(), env)) {
      // The first files would keep a command with a key from using the location.
      ClusterStorageProbe.requireAccepted(cluster, options.storage());
      return run(cluster, env, options, storage, progress, regionMebibytes);
    }
  }

  /// The same, with the storage of `options` already open. The caller closes it.
  static Result run(
      ClusterConnection cluster,
      Env env,
      Options options,
      ExternalStorage storage,
      ProgressListener progress,
      Map<Long, Long> regionMebibytes) {
    long clusterId = PdClient.await(cluster.pd().clusterId());
    var unclaimed = beforeClaim(cluster, env, storage, clusterId);
    var earlier = unclaimed.inspect();
    if (earlier != null && earlier.clusterId() != clusterId) {
      throw new StorageException(
          "%s holds an unfinished backup of cluster %s, not of this cluster, %s; use another location"
              .formatted(
                  storage.location(),
                  Long.toUnsignedString(earlier.clusterId()),
                  Long.toUnsignedString(clusterId)));
    }
    // A timestamp is unique, so it also identifies this run.
    long run = PdClient.await(cluster.pd().timestamp());
    var manifest =
        earlier != null
                && unclaimed.hasServerSideEncryption(options.storage().serverSideEncryption())
            ? unclaimed.resume(earlier, run)
            : new ManifestBuilder(clusterId, run, run);
    boolean resumed = !manifest.isEmpty();
    var start = manifest.progress();
    var gcHold = new GcHold(cluster.pd(), pdRetries(cluster), env.clock(), run, start.backupTs());
    gcHold.acquire(storage.location());
    if (earlier != null) {
      gcHold.releaseOf(earlier.run());
    }
    var state = new BackupState(manifest, progress, env.clock());
    var backup = new FullBackup(cluster, env, options, renewing(gcHold, storage), gcHold, state);
    return new Result(backup.complete(regionMebibytes), resumed);
  }

  /// The location, whose use renews the barrier of the unfinished backup there.
  private static BackupLocation beforeClaim(
      ClusterConnection cluster, Env env, ExternalStorage storage, long clusterId) {
    var found = ProgressFile.read(storage);
    if (found == null || found.clusterId() != clusterId) {
      return new BackupLocation(storage);
    }
    var retries = pdRetries(cluster);
    return renewing(
        new GcHold(cluster.pd(), retries, env.clock(), found.run(), found.backupTs()), storage);
  }

  /// Listing a very large backup can take longer than a barrier lasts.
  private static BackupLocation renewing(GcHold gcHold, ExternalStorage storage) {
    return new BackupLocation(new ObservedStorage(storage, gcHold::renewIfDue, () -> {}));
  }

  private FullManifest complete(Map<Long, Long> regionMebibytes) {
    try {
      location.claim(state.snapshot());
      if (state.manifest().isEmpty()) {
        location.recordServerSideEncryption(options.storage().serverSideEncryption());
      }
      claimHistory();
      saveDefinitions();
      state.begin(uncoveredRegions(regionMebibytes));
      coverKeySpace();
      var done = state.snapshot();
      var keyspaces = done.rawFormat() == RawFormat.V2 ? keyspaces() : List.<Keyspace>of();
      long finishedTs = PdClient.await(cluster.pd().timestamp());
      claimHistory();
      var manifest = location.finish(state.manifest(), finishedTs, keyspaces);
      gcHold.release();
      return manifest;
    } catch (CairnException e) {
      throw abandon(e);
    }
  }

  private void claimHistory() {
    location.claimHistory(
        request -> PdClient.await(cluster.pd().logTask().claimFullBackup(request)),
        !state.manifest().isEmpty());
  }

  /// A resumed backup keeps those of its first run, which match its timestamp.
  private void saveDefinitions() {
    var start = state.snapshot();
    if (state.manifest().isEmpty()) {
      var read =
          PdClient.await(
              new DefinitionsClient(cluster.pd(), pdRetries(cluster)).get(ByteString.EMPTY));
      location.saveDefinitions(DefinitionsFile.of(start.backupTs(), read));
    }
  }

  private static PdRetries pdRetries(ClusterConnection cluster) {
    var timeout = cluster.timeout();
    return PdRetries.forJob(
        timeout.compareTo(PD_TIMEOUT_MIN) > 0 ? timeout : PD_TIMEOUT_MIN, PD_ATTEMPT_TIMEOUT);
  }

  /// All keyspace definitions, by id.
  private List<Keyspace> keyspaces() {
    var call =
        new PdCall<>(
            KeyspaceGrpc.getGetAllKeyspacesMethod(),
            header -> GetAllKeyspacesRequest.newBuilder().setHeader(header).build(),
            GetAllKeyspacesResponse::getHeader);
    return PdClient.await(cluster.pd().call(call, pdRetries(cluster))).getKeyspacesList().stream()
        .map(Keyspace::of)
        .toList();
  }

  /// Saves the progress and lets the GC barrier expire by itself, so that the backup can resume.
  /// The progress file stays in any case, since it marks the data files as this backup's.
  private CairnException abandon(CairnException failure) {
    var reached = state.manifest();
    if (reached.isEmpty()) {
      gcHold.release();
      return failure;
    }
    try {
      location.save(reached);
    } catch (StorageException e) {
      failure.addSuppressed(e);
      return failure;
    }
    return new ResumableException(failure);
  }

  /// The weight of each by its start key. An empty Region counts as 1 KiB.
  private Map<Key, Long> uncoveredRegions(Map<Long, Long> mebibytes) {
    var weights = new HashMap<Key, Long>();
    var next = ByteString.EMPTY;
    do {
      var page = PdClient.await(cluster.pd().scanRegions(next, ByteString.EMPTY, REGIONS_PER_SCAN));
      for (var found : page) {
        var start = Key.of(found.getRegion().getStartKey().toByteArray());
        if (!state.manifest().covers(start)) {
          weights.put(
              start, Math.max(1, mebibytes.getOrDefault(found.getRegion().getId(), 0L) << 10));
        }
      }
      next = page.isEmpty() ? ByteString.EMPTY : page.getLast().getRegion().getEndKey();
    } while (!next.isEmpty());
    return weights;
  }

  private void coverKeySpace() {
    var backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX, env.random());
    try (var locks = new BackupLocks(cluster, env, state.snapshot().backupTs())) {
      for (var gaps = state.gaps(); !gaps.isEmpty(); gaps = state.gaps()) {
        state.clearRetryReason();
        try (var round = new BackupRound(cluster, env, state)) {
          round.run(request(gaps, locks), this::maintain);
        }
        for (var lock : state.takeLocks()) {
          locks.resolve(lock, state);
          maintain();
        }
        var left = state.gaps();
        if (left.equals(gaps)) {
          if (state.idleTime().compareTo(options.retryTimeout()) > 0) {
            throw new CairnException(
                ErrorCode.REQUEST_FAILED,
                "no progress for %s s, and %s is not backed up: %s"
                    .formatted(
                        options.retryTimeout().toSeconds(), left.getFirst(), state.retryReason()));
          }
          BackupRound.sleep(backoff.next());
        }
      }
    }
  }

  private BackupRequest request(List<KeyRange> gaps, BackupLocks locks) {
    var current = state.snapshot();
    var request =
        BackupRequest.newBuilder()
            .setClusterId(current.clusterId())
            .setEndVersion(current.backupTs())
            .setRateLimit(options.bytesPerSecond())
            .setConcurrency(options.concurrency())
            .setCairn(
                CairnBackupOptions.newBuilder()
                    .setStorageUrl(options.storage().url())
                    .setKeyFile(options.storage().keyFile())
                    .setRun(current.run())
                    .setAcceptsDamage(true)
                    .putAllCommittedLocks(locks.committed()));
    request.getContextBuilder().addAllResolvedLocks(locks.invisible());
    for (var gap : gaps.subList(0, Math.min(gaps.size(), GAPS_PER_ROUND))) {
      request
          .addSubRangesBuilder()
          .setStartKey(ByteString.copyFrom(gap.start().bytes()))
          .setEndKey(ByteString.copyFrom(gap.end().bytes()));
    }
    return request.build();
  }

  private void maintain() {
    gcHold.renewIfDue();
    if (nextSave.expired()) {
      if (location.save(state.manifest())) {
        // A wait for the storage does not count towards the retry timeout.
        state.markProgress();
      }
      nextSave = Deadline.in(SAVE_INTERVAL, env.clock());
    }
  }
}
