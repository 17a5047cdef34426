package dev.cairn.server;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.StoreLookup;
import dev.cairn.server.pd.PdHeartbeatStatus;
import dev.cairn.server.pd.StorePdClient;
import dev.cairn.server.recovery.StartupWait;
import dev.cairn.server.recovery.SurveyReporter;
import dev.cairn.server.recovery.SurveyReporter.Outcome;
import dev.cairn.server.recovery.Surveyor;
import dev.cairn.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a recovered PD learn this store's state, without a restart of the store. It polls PD only
/// while PD accepts no heartbeats.
final class RecoveryComponent implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RecoveryComponent.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final ServerContext context;
  private final Dependencies dependencies;
  private final RecoveryClient pd;
  private final SurveyReporter reporter;
  private final Loop loop;
  private final CompletableFuture<Void> closing = new CompletableFuture<>();

  /// What a survey reads, and the connections to PD.
  record Dependencies(
      DataDir dataDir,
      ClusterConnections cluster,
      StorageComponent storage,
      TransactionComponent txn,
      Store store,
      StorePdClient placement,
      PdHeartbeatStatus pdContact) {}

  /// `unwatched` runs the polls, which may block for long without making the store unready.
  RecoveryComponent(ServerContext context, Loops unwatched, Dependencies dependencies) {
    this.context = context;
    this.dependencies = dependencies;
    long store = dependencies.store().id();
    long cluster = dependencies.dataDir().owner().cluster();
    pd = client(context, dependencies.cluster());
    reporter = new SurveyReporter(pd, cluster, store, this::survey);
    loop = unwatched.open("store-" + store + "-pd-recovery", context.onFatal());
    Periodic.runLater(loop, POLL_INTERVAL, this::tick);
  }

  /// Waits until PD serves the cluster that `dataDir` belongs to, if it belongs to one.
  static void awaitPd(ServerContext context, DataDir dataDir, ClusterConnections cluster) {
    var owner = dataDir.owner();
    if (owner.cluster() == 0) {
      return;
    }
    try (var pd = client(context, cluster)) {
      var reporter =
          new SurveyReporter(
              pd, owner.cluster(), owner.store(), () -> surveyBeforeStart(context, dataDir));
      new StartupWait(cluster.pd(), reporter, context.env().loops()).await();
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CLUSTER_MISMATCH) {
        // This error also names the directory.
        dataDir.checkCluster(cluster.askClusterId());
      }
      throw e;
    }
  }

  private static StoreSurvey surveyBeforeStart(ServerContext context, DataDir dataDir) {
    try (var storage = new StorageComponent(context, dataDir, () -> false)) {
      return surveyor(context, dataDir, storage)
          .survey("starting at " + context.config().server().addr());
    } catch (IOException e) {
      throw DataDir.diskFailure(context.config().storage().dataDir(), e);
    }
  }

  private static RecoveryClient client(ServerContext context, ClusterConnections cluster) {
    return new RecoveryClient(context.config().pd().endpoints(), cluster.tls(), REQUEST_TIMEOUT);
  }

  private static Surveyor surveyor(
      ServerContext context, DataDir dataDir, StorageComponent storage) {
    boolean hasKeyspaces = context.config().storage().rawFormat() == RawFormat.V2;
    var blocks = BlockFile.in(context.env().disk(), context.config().storage().dataDir()).read();
    return new Surveyor(
        storage.engine(), storage.raftLog(), hasKeyspaces, dataDir.markedLevel(), blocks);
  }

  private StoreSurvey survey() {
    var store = dependencies.store();
    var txn = dependencies.txn();
    var registration = dependencies.placement().describe(store.id());
    long timestamp = Timestamps.maxConcrete(txn.locks().maxTs(), txn.maxTsLimit().estimate());
    var memory = new Surveyor.Memory(registration, timestamp, store.safePoints().get());
    return surveyor(context, dependencies.dataDir(), dependencies.storage())
        .survey("running at " + registration.getAddress(), memory, closing::isDone);
  }

  private void tick() {
    var interval = context.config().raftstore().pdStoreHeartbeatTickInterval();
    var silence = dependencies.pdContact().age();
    try {
      if ((silence.isEmpty() || silence.get().compareTo(interval.plus(POLL_INTERVAL)) > 0)
          && reporter.poll() == Outcome.SERVES_THIS_CLUSTER) {
        registerIfUnknown();
      }
    } catch (RuntimeException e) {
      // The survey reads a store that keeps serving, and may meet a log that was just truncated.
      if (!closing.isDone()) {
        log.atWarn().addKeyValue("reason", e).log("cannot report this store to PD; retrying");
      }
    }
  }

  /// A recovery does not wait for a store without Regions, and a PD member that lagged may never
  /// have heard of it.
  private void registerIfUnknown() {
    long id = dependencies.store().id();
    var lookup = CompletableFuture.anyOf(dependencies.cluster().pd().store(id), closing);
    if (PdClient.await(lookup) instanceof StoreLookup.NotFound) {
      dependencies.placement().putStore(id);
      log.atInfo().addKeyValue("store", id).log("PD did not know this store; registered again");
    }
  }

  @Override
  public void close() {
    closing.complete(null);
    pd.close();
    loop.close();
  }
}
