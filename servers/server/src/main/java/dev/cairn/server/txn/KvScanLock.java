package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.ResponseItems;
import dev.cairn.server.handler.ScanRange;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;

/// Handles KvScanLock: lists, in key order, the locks in a range of one Region with a start ts up
/// to `max_version`. GC calls it before advancing the safe point.
final class KvScanLock extends NamedHandler<ScanLockRequest, ScanLockResponse> {
  private final TxnReadContext readContext;
  private final PessimisticLockTable pessimistic;

  KvScanLock(TxnReadContext readContext, PessimisticLockTable pessimistic) {
    super("kv_scan_lock", ScanLockRequest::getContext);
    this.readContext = readContext;
    this.pessimistic = pessimistic;
  }

  @Override
  public void handle(ScanLockRequest request, ResponseCallback<ScanLockResponse> callback) {
    var low = request.getStartKey();
    var high = request.getEndKey();
    // In API V2, PD scans whole Regions for old locks, across keyspaces.
    boolean spansKeyspaces = request.getContext().getApiVersion() == APIVersion.V2;
    String invalid =
        spansKeyspaces
            ? readContext.rules().validateApiVersion(name(), request.getContext())
            : readContext.rules().validateRange(name(), request.getContext(), low, high);
    if (invalid != null) {
      callback.send(ScanLockResponse.newBuilder().setError(KeyErrors.abort(invalid)).build());
      return;
    }
    var range =
        spansKeyspaces
            ? new ScanRange(stored(low), stored(high), false)
            : readContext.rules().range(request.getContext(), low, high, false);
    readContext.read(
        request.getContext(),
        request.getMaxVersion(),
        request.getSerializedSize(),
        new ScanLockTask(request, range, readContext, pessimistic),
        callback);
  }

  private static Key stored(ByteString bound) {
    return bound.isEmpty() ? Key.EMPTY : TxnProtoConverter.toStored(bound);
  }

  private record ScanLockTask(
      ScanLockRequest request,
      ScanRange range,
      TxnReadContext readContext,
      PessimisticLockTable pessimistic)
      implements TxnReadContext.TxnReadTask<ScanLockResponse> {
    @Override
    public ScanLockResponse find(RegionView view, RequestMemory memory) {
      // An empty start key means the start of the Region.
      var outside = range.start().isEmpty() ? null : range.check(view.region());
      if (outside != null) {
        return regionErrorResponse(ErrorMapper.regionError(outside));
      }
      // Updates max_ts, so that no async commit can later choose a commit ts at or below it.
      readContext.memoryLocks().updateMaxTs(request.getMaxVersion());
      var part = range.within(view.region().range());
      var locks = new ResponseItems<LockInfo>(memory, readContext.rules().responseBytesMax());
      if (part != null) {
        collect(view, part, locks);
      }
      return ScanLockResponse.newBuilder().addAllLocks(locks.list()).build();
    }

    private int limit() {
      return request.getLimit() <= 0 ? Integer.MAX_VALUE : request.getLimit();
    }

    /// Reads in-memory locks first, because a lock leaves memory only once the engine has it.
    /// In-memory async commit locks are newer than the engine's.
    private void collect(RegionView view, KeyRange part, ResponseItems<LockInfo> locks) {
      var newer = readContext.memoryLocks().scanLocks(part);
      newer.values().removeIf(lock -> !isOldEnough(lock));
      var inMemory = pessimistic.scan(view, part);
      inMemory.putAll(newer);
      LockScan.run(
          view.reads(),
          part,
          inMemory,
          this::isOldEnough,
          (key, lock) -> {
            locks.add(TxnProtoConverter.lockInfo(key, oldHolders(newer.getOrDefault(key, lock))));
            return locks.size() < limit();
          });
    }

    /// GC rolls back what the scan reports, so newer holders of a shared lock are left out.
    private Lock oldHolders(Lock lock) {
      return lock.isShared() ? lock.shared().retain(this::isOldEnough).toLock() : lock;
    }

    private boolean isOldEnough(Lock lock) {
      return !Timestamps.isAfter(lock.startTs(), request.getMaxVersion());
    }

    @Override
    public ScanLockResponse regionErrorResponse(Error error) {
      return ScanLockResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public ScanLockResponse keyErrorResponse(KeyError error) {
      return ScanLockResponse.newBuilder().setError(error).build();
    }
  }
}
