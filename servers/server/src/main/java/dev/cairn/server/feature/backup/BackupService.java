package dev.cairn.server.feature.backup;

import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.server.grpc.StartupGate;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import org.jspecify.annotations.Nullable;

/// Serves `backup.Backup/backup`. The response stream has one message for each part of the range
/// that this store leads; the caller retries the rest elsewhere. The files are in Cairn's format
/// and need the manifest that `cairn backup full` writes, so every other caller is refused.
public final class BackupService extends BackupGrpc.BackupImplBase {
  /// BR retries without end unless the error is in a response and has the words "context canceled".
  private static final String BR_REFUSAL =
      "Cairn does not support SQL's BACKUP or BR, because nothing could restore the result; use 'cairn backup full' and 'cairn restore' (context canceled)";

  private final StartupGate gate;
  private final long clusterId;
  private final RawFormat format;
  private final FullBackupWorker worker;
  private final Function<StorageConfig, ExternalStorage> storages;

  /// The caller keeps ownership of `worker`.
  public BackupService(
      StartupGate gate,
      long clusterId,
      RawFormat format,
      FullBackupWorker worker,
      Function<StorageConfig, ExternalStorage> storages) {
    this.gate = gate;
    this.clusterId = clusterId;
    this.format = format;
    this.worker = worker;
    this.storages = storages;
  }

  @Override
  public void backup(BackupRequest request, StreamObserver<BackupResponse> out) {
    for (long requested : List.of(request.getClusterId(), request.getContext().getClusterId())) {
      if (requested != 0 && requested != clusterId) {
        out.onNext(BackupResponder.clusterMismatch(clusterId, requested));
        out.onCompleted();
        return;
      }
    }
    if (!request.hasCairn()) {
      var response = BackupResponse.newBuilder();
      response.getErrorBuilder().setMsg(BR_REFUSAL);
      out.onNext(response.build());
      out.onCompleted();
      return;
    }
    BackupRequestParser.Parsed parsed;
    try {
      parsed = BackupRequestParser.parse(request);
    } catch (IllegalArgumentException e) {
      out.onError(
          Status.INVALID_ARGUMENT
              .withDescription(e.getMessage())
              .withCause(e)
              .asRuntimeException());
      return;
    }
    var store = gate.store();
    if (store == null) {
      out.onError(Status.UNAVAILABLE.withDescription("the store is starting").asRuntimeException());
      return;
    }
    // With a handler, responses after a cancellation are dropped instead of throwing. gRPC does not
    // run it before this method has returned.
    var cancel = new AtomicReference<@Nullable Runnable>();
    ((ServerCallStreamObserver<BackupResponse>) out)
        .setOnCancelHandler(() -> {
          var action = cancel.get();
          if (action != null) {
            action.run();
          }
        });
    var responder = new BackupResponder(out, parsed.spec().backupTs(), format);
    cancel.set(worker.start(store, parsed.spec(), opener(request, parsed.storage()), responder));
    if (cancel.get() == null) {
      out.onError(
          Status.UNAVAILABLE
              .withDescription("the store is stopping or runs too many backups")
              .asRuntimeException());
    }
  }

  private Supplier<ExternalStorage> opener(BackupRequest request, StorageConfig config) {
    Supplier<ExternalStorage> plain = () -> storages.apply(config);
    long run = request.getCairn().getRun();
    return () -> ProgressFile.openShared(plain, run);
  }
}
