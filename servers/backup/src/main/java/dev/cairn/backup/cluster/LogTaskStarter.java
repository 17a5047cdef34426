package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.history.ClaimFiles;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import kvproto.cairnpb.ChangeLogTaskRequest;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetStoreInfoRequest;
import kvproto.metapb.Store;

/// Starts the log backup task: writes the header, creates the task in PD, and waits until the
/// stores have tested a write. If a step fails, the earlier ones are undone.
public final class LogTaskStarter {
  private static final String LOG_DIRECTORY = "log/";

  /// Where the stores write.
  private static final List<String> STORE_DIRECTORIES =
      List.of(
          LogInventory.DIRECTORY,
          ClaimFiles.LOG_DIRECTORY,
          HistoryFile.OF_LOG,
          FlushManifest.DIRECTORY,
          LOG_DIRECTORY + "data/",
          LogEvents.DEFINITIONS.directory(),
          LogEvents.DESTROYED.directory());

  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterConnection cluster;
  private final Clock clock;
  private final StorageConfig config;
  private final ExternalStorage storage;
  private final LogTaskAdmin admin;

  /// A started task.
  ///
  /// @param warnings about the stores that are down and lead no Region
  public record Result(LogTaskInfo task, List<String> warnings) {}

  /// `storage` is the opened `config`; the caller closes it.
  public LogTaskStarter(
      ClusterConnection cluster, Clock clock, StorageConfig config, ExternalStorage storage) {
    this.cluster = cluster;
    this.clock = clock;
    this.config = config;
    this.storage = storage;
    this.admin = new LogTaskAdmin(cluster.pd());
  }

  /// Blocks. Throws [CairnException] if the task was not started.
  public Result start(String name, Duration flushInterval) {
    var existing = admin.status();
    if (existing.hasTask()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the cluster already has the log backup task '%s', which writes to %s; stop it first"
              .formatted(existing.getTask().getName(), existing.getTask().getStorageUrl()));
    }
    checkLocationIsFree();
    ClusterStorageProbe.requireAccepted(cluster, config);
    var stores = PdClient.await(cluster.pd().stores(false));
    var format = rawFormat(stores);
    long clusterId = PdClient.await(cluster.pd().clusterId());
    long startTs = PdClient.await(cluster.pd().timestamp());
    JsonFile.write(storage, LogHeader.NAME, new LogHeader(clusterId, format, name, startTs, 0));
    create(
        StartLogTaskRequest.newBuilder()
            .setName(name)
            .setStorageUrl(config.url())
            .setKeyFile(config.keyFile())
            .setStartTs(startTs)
            .setFlushIntervalMs(flushInterval.toMillis())
            .build());
    return confirm(startTs);
  }

  private void checkLocationIsFree() {
    if (storage.list(LOG_DIRECTORY).stream()
        .anyMatch(
            name -> name.equals(LogHeader.NAME) || name.startsWith(FlushManifest.DIRECTORY))) {
      throw new StorageException(
          storage.location() + " already holds the log of another task; choose an empty location");
    }
  }

  /// The format of the first store that responds.
  private RawFormat rawFormat(List<Store> stores) {
    var request = GetStoreInfoRequest.getDefaultInstance();
    var calls =
        stores.stream()
            .map(store ->
                cluster.call(
                    store.getAddress(), DebugGrpc.getGetStoreInfoMethod(), request, STORE_TIMEOUT))
            .toList();
    boolean allDone;
    do {
      StoreFlushCall.pause();
      allDone = calls.stream().allMatch(Future::isDone);
      for (var call : calls) {
        if (call.state() == Future.State.SUCCESS) {
          return switch (call.resultNow().getApiVersion()) {
            case V1 -> RawFormat.V1;
            case V1TTL -> RawFormat.V1TTL;
            case V2 -> RawFormat.V2;
            default ->
                throw new CairnException(
                    ErrorCode.REQUEST_FAILED,
                    "the stores use an unknown API version; use the cairn command of their release");
          };
        }
      }
    } while (!allDone);
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "cannot start the log backup: the calls to the stores at %s failed: %s"
            .formatted(
                stores.stream().map(Store::getAddress).toList(),
                calls.stream()
                    .filter(call -> call.state() == Future.State.FAILED)
                    .map(call -> String.valueOf(call.exceptionNow().getMessage()))
                    .distinct()
                    .toList()));
  }

  private void create(StartLogTaskRequest request) {
    try {
      var _ = PdClient.await(cluster.pd().logTask().start(request));
    } catch (PdRefusedException e) {
      storage.delete(LogHeader.NAME);
      throw new CairnException(ErrorCode.REQUEST_FAILED, e.reason(), e);
    } catch (CairnException e) {
      // The task may exist, and then needs its header.
      throw new CairnException(
          e.code(),
          "%s; if `cairn log status` shows no task, delete %s in %s and try again"
              .formatted(e.getMessage(), LogHeader.NAME, storage.location()),
          e);
    }
  }

  private Result confirm(long startTs) {
    LogTaskConfirmation.Result stores;
    try {
      stores = new LogTaskConfirmation(cluster, clock).awaitWriting(startTs);
      if (stores.problem().isEmpty()) {
        return new Result(admin.task(), stores.warnings());
      }
    } catch (CairnException e) {
      throw new CairnException(
          e.code(),
          e.getMessage()
              + "; the task was created, but its stores are not confirmed to write; see `cairn log status`",
          e);
    }
    var failure = "the log backup was not started: " + stores.problem();
    try {
      undo(startTs);
    } catch (CairnException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          failure + "; its task or files remain, see `cairn log status`: " + e.getMessage(),
          e);
    }
    throw new CairnException(ErrorCode.REQUEST_FAILED, failure);
  }

  /// Removes the task and its files. A store that is late to notice finds no header and writes no
  /// more.
  private void undo(long startTs) {
    var _ = admin.change(startTs, ChangeLogTaskRequest.Change.STOP);
    var _ = new LogTaskConfirmation(cluster, clock, STORE_TIMEOUT).awaitIdle();
    storage.delete(LogHeader.NAME);
    storage.list(LOG_DIRECTORY).stream()
        .filter(name -> STORE_DIRECTORIES.stream().anyMatch(name::startsWith))
        .forEach(storage::delete);
  }
}
