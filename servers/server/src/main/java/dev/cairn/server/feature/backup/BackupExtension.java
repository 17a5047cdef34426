package dev.cairn.server.feature.backup;

import com.google.common.base.Suppliers;
import dev.cairn.backup.cluster.ScheduleRunner;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.full.SstScratch;
import dev.cairn.backup.history.DiskCounter;
import dev.cairn.backup.history.MachineId;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.mvcc.history.BreakRecordingKv;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.pd.GcSafePointSource;
import io.grpc.BindableService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kvproto.cairnpb.ClaimingStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store's full backup and log backup workers and its part of the backup schedule, and
/// serves the requests of a restore.
public final class BackupExtension implements StoreExtension {
  private static final Logger log = LoggerFactory.getLogger(BackupExtension.class);

  /// The keys and values in one range of BR's files, which are built on the store's disk.
  private static final long BR_RANGE_BYTES = 96 << 20;

  private static final long BR_RANGE_BYTES_ON_FULL_DISK = 4 << 20;

  private final StoreContext context;

  private final PlaintextPolicy policy;
  private final RangeDeletionGuard guard;
  private final RestoreLatches latches;
  private final BackupService fullBackup;
  private final LogBackupService logBackup = new LogBackupService();
  private final RestoreService restore;
  private final RawUndoService undo;
  private volatile @Nullable Started started;

  private record Started(RunningStore running, LogBackupWorker logWorker) {}

  public BackupExtension(StoreContext context, RequestPaths paths) {
    if (!(paths.kv() instanceof BreakRecordingKv recording)) {
      throw new IllegalArgumentException(
          "backup must be the first extension that wraps the store's ReplicatedKv");
    }
    this.context = context;

    this.policy = new PlaintextPolicy(context.settings());
    this.guard = new RangeDeletionGuard(recording);
    this.latches = new RestoreLatches(guard);
    this.undo = new RawUndoService(context, paths, latches);
    this.fullBackup = openFullBackup();
    this.restore =
        new RestoreService(
            latches,
            paths.guard(),
            paths.reads().memory(),
            paths.reads().diskPool(),
            context.rawRules(),
            this::syncSafePoints,
            context.onRequestFailure());
  }

  private LogBackupLimits limits() {
    return context.settings().get(LogBackupSettings.class).limits(context.memory());
  }

  private BackupService openFullBackup() {
    var worker =
        new FullBackupWorker(
            new FullBackupWorker.Dependencies(
                context.txn().memoryLocks(),
                context.txn().maxTsLimit(),
                context.format(),
                context.env(),
                context.memory().heap() / FullBackupWorker.HEAP_SHARES,
                context.onRequestFailure(),
                context.onFatal()));
    context.teardown().push("backup worker", worker::close);
    var scratch =
        new SstScratch(
            context.env(),
            context.dataDir().resolve("backup-scratch"),
            () ->
                context.hasDiskSpace().getAsBoolean()
                    ? BR_RANGE_BYTES
                    : BR_RANGE_BYTES_ON_FULL_DISK);
    var brParser =
        new BrRequestParser(context.format(), context.rawRules().clock(), this::breaksAfter);
    return new BackupService(
        context.gate(), context.clusterId(), worker, context.env(), brParser, scratch, policy);
  }

  private CompletableFuture<List<HistoryBreak>> breaksAfter(long timestamp) {
    var current = started;
    return current == null
        ? CompletableFuture.failedFuture(new IllegalStateException("the store is starting"))
        : new BreakClient(current.running.pd()).after(timestamp);
  }

  private CompletableFuture<GcSafePoints> syncSafePoints() {
    var current = started;
    return current == null
        ? CompletableFuture.failedFuture(new IllegalStateException("the store is starting"))
        : new GcSafePointSource(current.running.pd()).advance(current.running.store());
  }

  @Override
  public RequestPaths intercept(RequestPaths paths) {
    return paths.withKv(
        latches, (range, done) -> guard.destroyRange(range, context.gate()::destroyRange, done));
  }

  @Override
  public List<BindableService> services() {
    return List.of(
        fullBackup,
        logBackup,
        restore,
        undo,
        new BackupStorageService(context.clusterId(), context.unwatchedEnv(), policy));
  }

  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table.with(
        Permission.INSPECT,
        "logbackup.LogBackup/",
        "GetLastFlushTSOfRegion",
        "SubscribeFlushEvent");
  }

  @Override
  public void start(RunningStore running) {
    var claims = openClaims(running);
    var worker =
        new LogBackupWorker(
            new LogBackupWorker.Dependencies(
                running.store(),
                context.txn().memoryLocks(),
                context.format(),
                new PdLogTaskGateway(running.pd(), logBackup.token(), claims),
                storage -> policy.open(storage, context.env(), OutageWait.NONE),
                context.env(),
                this::limits,
                context.onFatal()));
    context.teardown().push("log backup", worker::close);
    started = new Started(running, worker);
    logBackup.attach(worker);
    guard.attach(worker);
    LogBackupMetrics.register(context.metrics(), worker);
    worker.start();
    startScheduleRunner(running, claims);
  }

  private StoreClaims openClaims(RunningStore running) {
    var pd = running.pd();
    var place =
        Suppliers.memoize(
            () -> host(running) + ":" + context.dataDir().toAbsolutePath().normalize());
    var disk = context.unwatchedEnv().disk();
    var machine = Suppliers.memoize(() -> MachineId.of(System.getenv(), disk, MachineId.FILE));
    return new StoreClaims(
        request -> PdClient.await(pd.logTask().claimStorage(request)),
        () ->
            ClaimingStore.newBuilder()
                .setId(running.store().id())
                .setPlace(place.get())
                .setMachineId(machine.get())
                .addAllPdAddresses(pd.memberAddresses())
                .build(),
        new DiskCounter(disk, context.dataDir().resolve("backup-claims")));
  }

  /// The host in the store's registered address. Its port may change with each start.
  private static String host(RunningStore running) {
    return PdClient.await(running.pd().stores(true)).stream()
        .filter(store -> store.getId() == running.store().id())
        .map(store -> HostPort.parse(store.getAddress(), "the store's address").host())
        .findAny()
        .orElse("");
  }

  private void startScheduleRunner(RunningStore running, StoreClaims claims) {
    var runner =
        new ScheduleRunner(
            new ScheduleRunner.Dependencies(
                running.store().id(),
                running.pd(),
                logBackup.token(),
                claims,
                running.tls(),
                context.unwatchedEnv()));
    context.teardown().push("backup schedule", runner::close);
    runner.start();
  }

  /// Only a leader can advance checkpoints, so it flushes before the transfer. A second flush takes
  /// what was applied meanwhile.
  @Override
  public void aroundLeaderTransfer(Runnable transfer) {
    var worker = Invariant.present(started, "log backup worker").logWorker;
    var deadline = Deadline.in(limits().forceFlushTimeout(), context.env().clock());
    boolean flushed = flush(worker, deadline);
    transfer.run();
    if (flushed) {
      flush(worker, deadline);
    }
  }

  /// Flushes if a task is running, until `deadline` at most. Returns false on failure.
  private static boolean flush(LogBackupWorker worker, Deadline deadline) {
    if (!worker.isRunning()) {
      return true;
    }
    var results =
        worker
            .forceFlushWaiting()
            .completeOnTimeout(
                List.of(new FlushResult("", false, "log-backup.force-flush-timeout has passed")),
                deadline.remaining().toMillis(),
                TimeUnit.MILLISECONDS)
            .join();
    for (var result : results) {
      if (!result.success()) {
        log.atWarn()
            .addKeyValue("reason", result.error())
            .log(
                "log backup flush before shutdown failed; the next leaders scan the regions again");
      }
    }
    return results.stream().allMatch(FlushResult::success);
  }

  @Override
  public void endStreams() {
    logBackup.endSubscriptions();
  }
}
