package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.channel.Deadline;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import kvproto.cairnpb.ChangeLogTaskRequest;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetStoreInfoRequest;
import kvproto.metapb.Store;

/// Starts the log backup task: writes the header, creates the task in PD, and has every store flush
/// once. If a step fails, the earlier ones are undone.
public final class LogTaskStarter {
  private static final String LOG_DIRECTORY = "log/";

  /// How long stores get to respond. Their first scan may take much longer and is not awaited.
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterConnection cluster;
  private final Clock clock;
  private final StorageConfig config;
  private final ExternalStorage storage;
  private final LogTaskAdmin admin;

  /// A started task.
  ///
  /// @param warnings about the stores that have not confirmed a first flush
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
    return confirm(stores, startTs);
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
        "cannot start the log backup: no store responds at "
            + stores.stream().map(Store::getAddress).toList());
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

  /// A flush makes a store fetch the task and read the header. A store that refuses may be about to
  /// report a fatal error to PD.
  private Result confirm(List<Store> stores, long startTs) {
    var deadline = Deadline.in(STORE_TIMEOUT, clock);
    var calls = flush(stores);
    while (true) {
      StoreFlushCall.pause();
      boolean settled = calls.stream().allMatch(call -> call.isDone() && !call.isRefused());
      var task = admin.task();
      if (task.getStartTs() == startTs && !task.getError().isEmpty()) {
        undo(stores, startTs);
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "the log backup was not started: " + task.getError());
      }
      if (settled || deadline.expired()) {
        var problems = calls.stream().map(StoreFlushCall::problem);
        return new Result(task, problems.filter(problem -> !problem.isEmpty()).toList());
      }
    }
  }

  /// Removes the task and its files. The flush makes the stores notice, so that they write no more.
  private void undo(List<Store> stores, long startTs) {
    var _ = admin.change(startTs, ChangeLogTaskRequest.Change.STOP);
    var calls = flush(stores);
    while (!calls.stream().allMatch(StoreFlushCall::isDone)) {
      StoreFlushCall.pause();
    }
    storage.delete(LogHeader.NAME);
    storage.list(FlushManifest.DIRECTORY).forEach(storage::delete);
    storage.list(LOG_DIRECTORY + "data/").forEach(storage::delete);
  }

  private List<StoreFlushCall> flush(List<Store> stores) {
    return stores.stream()
        .map(store -> StoreFlushCall.start(cluster, store, STORE_TIMEOUT))
        .toList();
  }
}
