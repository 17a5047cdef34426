package dev.cairn.server.feature.backup;

import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.full.SstScratch;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StreamingStorage;
import dev.cairn.base.env.Env;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.grpc.UnaryCalls;
import dev.cairn.store.Store;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import org.jspecify.annotations.Nullable;

/// Serves `backup.Backup/backup`. The response stream has one message for each part of the range
/// that this store leads; the caller retries the rest elsewhere. A request of `cairn backup full`
/// gets files in Cairn's format, and every other one gets BR's.
public final class BackupService extends BackupGrpc.BackupImplBase {
  private static final String BUSY = "the store is starting or stopping, or runs too many backups";
  private static final long BUSY_BACKOFF_MILLIS = 1_000;

  private final StartupGate gate;
  private final long clusterId;
  private final FullBackupWorker worker;
  private final Env env;
  private final BrRequestParser brParser;
  private final SstScratch scratch;
  private final PlaintextPolicy policy;

  /// The caller keeps ownership of `worker`.
  BackupService(
      StartupGate gate,
      long clusterId,
      FullBackupWorker worker,
      Env env,
      BrRequestParser brParser,
      SstScratch scratch,
      PlaintextPolicy policy) {
    this.gate = gate;
    this.clusterId = clusterId;
    this.worker = worker;
    this.env = env;
    this.brParser = brParser;
    this.scratch = scratch;
    this.policy = policy;
  }

  @Override
  public void backup(BackupRequest request, StreamObserver<BackupResponse> out) {
    for (long requested : List.of(request.getClusterId(), request.getContext().getClusterId())) {
      if (requested != 0 && requested != clusterId) {
        UnaryCalls.respond(out, BackupResponder.clusterMismatch(clusterId, requested));
        return;
      }
    }
    if (request.hasCairn()) {
      backUpForCairn(request, out);
    } else {
      backUpForBr(request, out);
    }
  }

  private void backUpForCairn(BackupRequest request, StreamObserver<BackupResponse> out) {
    BackupRequestParser.Parsed parsed;
    try {
      parsed = BackupRequestParser.parse(request);
    } catch (IllegalArgumentException e) {
      UnaryCalls.fail(out, Status.INVALID_ARGUMENT.withCause(e), e.getMessage());
      return;
    }
    Function<OutageWait, ExternalStorage> storage =
        wait ->
            ProgressFile.openShared(
                () -> policy.open(parsed.storage(), env, wait), request.getCairn().getRun());
    var responder =
        new BackupResponder(
            out,
            parsed.spec().backupTs(),
            brParser.format(),
            request.getCairn().getAcceptsDamage());
    if (!startJob(out, store -> worker.start(store, parsed.spec(), storage, responder))) {
      UnaryCalls.fail(out, Status.UNAVAILABLE, BUSY);
    }
  }

  /// Every error is sent in a response, since BR retries a failed call without showing why.
  private void backUpForBr(BackupRequest request, StreamObserver<BackupResponse> out) {
    BrRequestParser.Parsed parsed;
    try {
      parsed = brParser.parse(request);
      policy.check(request.getStorageBackend(), parsed.sst().cipher());
    } catch (IllegalArgumentException | StorageException e) {
      UnaryCalls.respond(out, BrResponder.failure(String.valueOf(e.getMessage())));
      return;
    }
    var backend = request.getStorageBackend();
    Function<OutageWait, StreamingStorage> storage = wait -> BrStorages.open(backend, env, wait);
    var responder = new BrResponder(out, parsed.written());
    if (!startJob(
        out,
        store -> worker.export(store, parsed.spec(), parsed.sst(), scratch, storage, responder))) {
      UnaryCalls.respond(
          out, BrResponder.retry(new RegionError.ServerBusy(BUSY, BUSY_BACKOFF_MILLIS)));
    }
  }

  /// Returns false if no job can start now.
  ///
  /// @param start returns the action that cancels the job, or null
  private boolean startJob(
      StreamObserver<BackupResponse> out, Function<Store, @Nullable Runnable> start) {
    var store = gate.store();
    if (store == null) {
      return false;
    }
    // With a handler, responses after a cancellation are dropped instead of throwing. gRPC does not
    // run it before the service's method has returned.
    var cancel = new AtomicReference<@Nullable Runnable>();
    ((ServerCallStreamObserver<BackupResponse>) out)
        .setOnCancelHandler(() -> {
          var action = cancel.get();
          if (action != null) {
            action.run();
          }
        });
    cancel.set(start.apply(store));
    return cancel.get() != null;
  }
}
