package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.flow.PessimisticLockTable;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.ScanRange;
import java.util.NavigableMap;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;

/// Handles KvScanLock: lists, in key order, the locks in a range of one Region with a start ts up
/// to `max_version`. GC calls it before advancing the safe point.
final class KvScanLock implements Operation<ScanLockRequest, ScanLockResponse> {
  private static final long MEMORY_BYTES = 512;

  private final ReadParts parts;
  private final PessimisticLockTable pessimistic;

  KvScanLock(ReadParts parts, PessimisticLockTable pessimistic) {
    this.parts = parts;
    this.pessimistic = pessimistic;
  }

  @Override
  public String name() {
    return "kv_scan_lock";
  }

  @Override
  public Context context(ScanLockRequest request) {
    return request.getContext();
  }

  @Override
  public void run(ScanLockRequest request, Answer<ScanLockResponse> answer) {
    var low = request.getStartKey();
    var high = request.getEndKey();
    // In API V2, PD scans whole Regions for old locks, across keyspaces.
    boolean isAcross = request.getContext().getApiVersion() == APIVersion.V2;
    String wrong =
        isAcross
            ? parts.rules().refuse(name(), request.getContext())
            : parts.rules().refuseRange(name(), request.getContext(), low, high);
    if (wrong != null) {
      answer.send(ScanLockResponse.newBuilder().setError(KeyErrors.abort(wrong)).build());
      return;
    }
    var range =
        isAcross
            ? new ScanRange(stored(low), stored(high), false)
            : parts.rules().range(request.getContext(), low, high, false);
    parts.read(
        request.getContext(),
        request.getMaxVersion(),
        request.getSerializedSize(),
        new Range(request, range, parts.memory(), pessimistic),
        answer);
  }

  private static Key stored(ByteString bound) {
    return bound.isEmpty() ? Key.EMPTY : TxnProtoConverter.toStored(bound);
  }

  private record Range(
      ScanLockRequest request,
      ScanRange range,
      ConcurrencyManager memory,
      PessimisticLockTable pessimistic)
      implements ReadParts.Reader<ScanLockResponse> {
    @Override
    public ScanLockResponse find(RegionView view, Hold hold) {
      // An empty start key means the start of the Region.
      var outside = range.start().isEmpty() ? null : range.check(view.region());
      if (outside != null) {
        return refused(ErrorMapper.regionError(outside));
      }
      // Updates max_ts, so that no async commit can later choose a commit ts at or below it.
      memory.updateMaxTs(request.getMaxVersion());
      var part = range.within(view.region().range());
      var answer = ScanLockResponse.newBuilder();
      if (part != null) {
        for (var entry : locks(view, part).entrySet()) {
          if (answer.getLocksCount() == limit()) {
            break;
          }
          var info = TxnProtoConverter.lockInfo(entry.getKey(), entry.getValue());
          if (!hold.tryAdd(info.getSerializedSize() + MEMORY_BYTES)) {
            return refused(ErrorMapper.regionError(hold.busy()));
          }
          answer.addLocks(info);
        }
      }
      return answer.build();
    }

    private int limit() {
      return request.getLimit() <= 0 ? Integer.MAX_VALUE : request.getLimit();
    }

    /// Reads in-memory locks first, because a lock leaves memory only once the engine has it.
    /// In-memory async commit locks are newer than the engine's.
    private NavigableMap<Key, Lock> locks(RegionView view, KeyRange part) {
      var newer = memory.scanLocks(part);
      newer.values().removeIf(lock -> !isWanted(lock));
      var inMemory = pessimistic.scan(view, part);
      var locks = LockScan.first(view.reads(), part, inMemory, this::isWanted, limit());
      locks.putAll(newer);
      return locks;
    }

    private boolean isWanted(Lock lock) {
      return !Timestamps.isAfter(lock.startTs(), request.getMaxVersion());
    }

    @Override
    public ScanLockResponse refused(Error error) {
      return ScanLockResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public ScanLockResponse failed(KeyError error) {
      return ScanLockResponse.newBuilder().setError(error).build();
    }
  }
}
