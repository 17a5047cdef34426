package dev.cairn.server.feature.backup;

import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.grpc.NetworkMemory;
import dev.cairn.server.grpc.UnaryCalls;
import dev.cairn.server.handler.BulkWrites;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import dev.cairn.server.raw.RawRules;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.cairnpb.RestoreChecksumRequest;
import kvproto.cairnpb.RestoreChecksumResponse;
import kvproto.cairnpb.RestoreClearRequest;
import kvproto.cairnpb.RestoreDescribeRequest;
import kvproto.cairnpb.RestoreDescribeResponse;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cairnpb.RestoreWriteResponse;
import kvproto.cairnpb.SyncSafePointsRequest;
import kvproto.cairnpb.SyncSafePointsResponse;
import kvproto.kvrpcpb.Context;

/// Implements `cairnpb.Restore`, through which `cairn restore` writes and verifies data.
final class RestoreService extends RestoreGrpc.RestoreImplBase {
  private final RestoreWrite write;
  private final RestoreChecksum checksum;
  private final WriteGuard guard;
  private final Supplier<CompletableFuture<GcSafePoints>> safePoints;
  private final Consumer<RuntimeException> onUnexpected;

  /// @param pool checks records and runs checksum scans
  /// @param safePoints makes the store fetch the GC safe points
  /// @param onUnexpected receives exceptions that a call threw; the call fails with INTERNAL
  RestoreService(
      RestoreLatches kv,
      WriteGuard guard,
      MemoryAdmission memory,
      Loops.Pool pool,
      RawRules rules,
      Supplier<CompletableFuture<GcSafePoints>> safePoints,
      Consumer<RuntimeException> onUnexpected) {
    var clock = rules.clock();
    var reads = new ReadExecutor(kv, pool, pool, new QueueLoad(clock, 1), memory, clock);
    this.write = new RestoreWrite(kv, memory.requests(), pool, rules.format(), rules.keyBytesMax());
    this.checksum = new RestoreChecksum(reads, rules.format());
    this.guard = guard;
    this.safePoints = safePoints;
    this.onUnexpected = onUnexpected;
  }

  @Override
  public void describe(
      RestoreDescribeRequest request, StreamObserver<RestoreDescribeResponse> observer) {
    // Only a store that is starting redirects without a Region. It does not know the format level.
    if (write.kv().redirect(/* region= */ 0) != null) {
      UnaryCalls.fail(observer, Status.UNAVAILABLE, "the store is starting");
      return;
    }
    var response =
        RestoreDescribeResponse.newBuilder()
            .setRawFormat(write.format().name())
            .setMaxKeySize(write.keyBytesMax())
            .setIngestBytes(BulkWrites.ingestBytes(write.kv(), write.quota()));
    serve(observer, callback -> callback.send(response.build()));
  }

  @Override
  public void write(RestoreWriteRequest request, StreamObserver<RestoreWriteResponse> observer) {
    var keys = WrittenKeys.of(request.getRecordsList(), record -> record.getKey());
    serveWrite(observer, request.getContext(), keys, callback -> write.handle(request, callback));
  }

  @Override
  public void checksum(
      RestoreChecksumRequest request, StreamObserver<RestoreChecksumResponse> observer) {
    serve(observer, callback -> checksum.handle(request, callback));
  }

  @Override
  public void clear(RestoreClearRequest request, StreamObserver<RestoreWriteResponse> observer) {
    var keys = WrittenKeys.between(request.getStartKey(), request.getEndKey());
    serveWrite(observer, request.getContext(), keys, callback -> write.clear(request, callback));
  }

  @Override
  public void syncSafePoints(
      SyncSafePointsRequest request, StreamObserver<SyncSafePointsResponse> observer) {
    serve(
        observer,
        callback -> {
          var _ =
              safePoints
                  .get()
                  .whenComplete((_, failure) -> {
                    if (failure == null) {
                      callback.send(SyncSafePointsResponse.getDefaultInstance());
                    } else {
                      UnaryCalls.fail(observer, Status.UNAVAILABLE, failure.getMessage());
                    }
                  });
        });
  }

  private void serveWrite(
      StreamObserver<RestoreWriteResponse> observer,
      Context context,
      WrittenKeys keys,
      Consumer<ResponseCallback<RestoreWriteResponse>> handler) {
    serve(
        observer,
        callback -> {
          switch (guard.admit(context, keys)) {
            case WriteGuard.Admitted admitted -> admitted.run(callback, handler);
            case WriteGuard.Refused(var reason) ->
                callback.send(RestoreWriteResponse.newBuilder().setError(reason).build());
            case WriteGuard.NotReady(var error) -> callback.send(RestoreWrite.refusal(error));
          }
        });
  }

  private <R> void serve(StreamObserver<R> observer, Consumer<ResponseCallback<R>> handler) {
    // With a cancel handler set, responding to a disconnected client does not throw.
    ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(() -> {});
    try {
      handler.accept(response -> {
        var _ = NetworkMemory.trySend(() -> UnaryCalls.respond(observer, response));
      });
    } catch (RuntimeException bug) {
      onUnexpected.accept(bug);
      UnaryCalls.fail(observer, Status.INTERNAL, bug.toString());
    }
  }
}
