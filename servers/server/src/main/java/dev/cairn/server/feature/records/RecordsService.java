package dev.cairn.server.feature.records;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.command.RepairRecords;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.grpc.UnaryCalls;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.util.List;
import kvproto.cairnpb.CheckRecordsRequest;
import kvproto.cairnpb.CheckRecordsResponse;
import kvproto.cairnpb.RecordsGrpc;
import kvproto.cairnpb.RepairRecordsRequest;
import kvproto.cairnpb.RepairRecordsResponse;

/// Implements `cairnpb.Records`. Only administrators may call it.
public final class RecordsService extends RecordsGrpc.RecordsImplBase implements StoreExtension {
  private static final long BUSY_BACKOFF_MILLIS = 20;

  private final StoreContext context;
  private final ReadExecutor reads;
  private final WriteGuard guard;

  public RecordsService(StoreContext context, RequestPaths paths) {
    // The disk pool keeps the scans away from the threads of the clients' scans.
    var pool = paths.reads().diskPool();
    var clock = context.env().clock();
    this.context = context;
    this.reads =
        new ReadExecutor(
            paths.kv(), pool, pool, new QueueLoad(clock, 1), paths.reads().memory(), clock);
    this.guard = paths.guard();
  }

  @Override
  public List<BindableService> services() {
    return List.of(this);
  }

  @Override
  public void check(CheckRecordsRequest request, StreamObserver<CheckRecordsResponse> out) {
    var callback = UnaryCalls.callback(out);
    var start = toKey(request.getStartKey());
    var end = toKey(request.getEndKey());
    if (!end.isEmpty() && start.compareTo(end) > 0) {
      callback.send(
          CheckRecordsResponse.newBuilder()
              .setError("the start key is greater than the end key")
              .build());
    } else if (context.format() == RawFormat.V1TTL) {
      callback.send(CheckRecordsResponse.getDefaultInstance());
    } else {
      reads.read(request.getContext(), new DamagePage(new KeyRange(start, end)), callback);
    }
  }

  @Override
  public void repair(RepairRecordsRequest request, StreamObserver<RepairRecordsResponse> out) {
    var callback = UnaryCalls.callback(out);
    var keys = request.getKeysList().stream().map(RecordsService::toKey).toList();
    var limit = context.txn().maxTsLimit();
    if (context.format() == RawFormat.V1TTL
        || request.getStartTs() <= 0
        || !Timestamps.isConcrete(request.getStartTs())
        || keys.size() > DamagePage.KEYS_MAX
        || !keys.stream().allMatch(key -> MemComparable.isEncoded(key.bytes()))) {
      callback.send(
          response("a repair needs a start_ts from PD, and the keys of one response to Check"));
    } else if (!limit.allows(request.getStartTs())) {
      var _ = limit.refresh();
      callback.send(
          response(
              new RegionError.ServerBusy(
                  "start_ts is ahead of PD's last known timestamp", BUSY_BACKOFF_MILLIS)));
    } else {
      switch (guard.admit(
          request.getContext(), WrittenKeys.of(request.getKeysList(), key -> key))) {
        case WriteGuard.Admitted admitted ->
            admitted.run(callback, releasing -> execute(request, keys, releasing));
        case WriteGuard.Refused(var reason) -> callback.send(response(reason));
        case WriteGuard.NotReady(var error) -> callback.send(response(error));
      }
    }
  }

  private void execute(
      RepairRecordsRequest request,
      List<Key> keys,
      ResponseCallback<RepairRecordsResponse> callback) {
    context
        .txn()
        .transactions()
        .execute(
            RegionRequests.leaderContext(request.getContext()),
            new RepairRecords(keys, request.getStartTs()),
            outcome ->
                callback.send(
                    switch (outcome) {
                      case TxnOutcome.Completed<String>(var error) -> response(error);
                      case TxnOutcome.Refused<String>(var error) -> response(error);
                    }));
  }

  private static RepairRecordsResponse response(String error) {
    return RepairRecordsResponse.newBuilder().setError(error).build();
  }

  private static RepairRecordsResponse response(RegionError error) {
    return RepairRecordsResponse.newBuilder()
        .setRegionError(ErrorMapper.regionError(error))
        .build();
  }

  private static Key toKey(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }
}
