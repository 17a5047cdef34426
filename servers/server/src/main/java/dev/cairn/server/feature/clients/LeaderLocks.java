package dev.cairn.server.feature.clients;

import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kvproto.kvrpcpb.LockInfo;

/// Reads the locks in the Regions that a store leads. It wakes no Region and confirms no
/// leadership, so a result can be outdated. Blocking.
record LeaderLocks(Store store, PessimisticLockTable inMemory) {
  private static final int FOUND_MAX = 256;

  /// False also if the store no longer leads the key, or cannot read its lock.
  boolean isLocked(long startTs, LockHolder.Place place) {
    var key = TxnProtoConverter.toStored(place.key());
    var view = store.leaderRegion(place.region()).orElse(null);
    if (view == null || !view.region().range().contains(key)) {
      return false;
    }
    // Memory first, because a lock leaves it only once the engine has it.
    var pessimistic = inMemory.get(view, key);
    try (var reader = new MvccReader(view.reads())) {
      var stored = reader.loadLock(key);
      var lock = stored != null ? stored : pessimistic;
      return lock != null && lock.hasHolder(holder -> holder.startTs() == startTs);
    } catch (CorruptDataException | RecordException _) {
      return false;
    }
  }

  /// Some or all of the locks of a transaction.
  List<LockInfo> find(long startTs) {
    var found = new ArrayList<LockInfo>();
    for (var view : store.leaderRegions()) {
      if (found.size() < FOUND_MAX) {
        found.addAll(find(view, startTs, FOUND_MAX - found.size()));
      }
    }
    return found;
  }

  private List<LockInfo> find(RegionView view, long startTs, int limit) {
    var range = view.region().range();
    Predicate<Lock> isOwn = lock -> lock.startTs() == startTs;
    return LockScan.first(view.reads(), range, inMemory.scan(view, range), isOwn, limit)
        .entrySet()
        .stream()
        .map(entry -> TxnProtoConverter.lockInfo(entry.getKey(), entry.getValue()))
        .flatMap(lock -> LockInfos.holders(lock).stream())
        .filter(lock -> lock.getLockVersion() == startTs)
        .toList();
  }
}
