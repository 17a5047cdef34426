package dev.cairn.pd.service.locks;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import kvproto.kvrpcpb.TxnInfo;

/// Fake Regions that hold only locks and transaction outcomes. The first starts at the empty key,
/// and each other at the letter it is named after.
public final class FakeLockResolverClient implements LockResolverClient {
  private static final KeyError DAMAGE =
      KeyError.newBuilder().setAbort("unreadable").setCairnIsDamaged(true).build();

  private final TreeMap<Key, Region> regions = new TreeMap<>();
  private final TreeMap<String, LockInfo> locks = new TreeMap<>();
  private final Map<Long, Long> fates = new HashMap<>();
  private final TreeSet<String> resolved = new TreeSet<>();
  private final TreeSet<String> damaged = new TreeSet<>();
  private String silent = "";
  private int scans;
  private int statusChecks;
  private int resolutions;

  public FakeLockResolverClient(String... borders) {
    var start = Key.EMPTY;
    for (int i = 0; i <= borders.length; i++) {
      var end = i < borders.length ? encodeKey(borders[i]) : Key.EMPTY;
      var region = new Region(i + 1, new KeyRange(start, end), new Epoch(1, 1), List.of());
      regions.put(start, region);
      start = end;
    }
  }

  public static Key encodeKey(String key) {
    return Key.of(MemComparable.encode(Key.of(key).bytes()));
  }

  /// A lock of the transaction with the given primary key and start ts.
  public static LockInfo.Builder lock(String primary, long startTs, long ttlMillis) {
    return LockInfo.newBuilder()
        .setPrimaryLock(ByteString.copyFromUtf8(primary))
        .setLockVersion(startTs)
        .setLockTtl(ttlMillis)
        .setLockType(Op.Put);
  }

  public void put(String key, LockInfo.Builder lock) {
    locks.put(key, lock.setKey(ByteString.copyFromUtf8(key)).build());
  }

  /// Records the outcome at the primary key; a `commitTs` of 0 means rolled back.
  public void decide(long startTs, long commitTs) {
    fates.put(startTs, commitTs);
  }

  /// Makes the Region that contains the key unresponsive. An empty string restores it.
  public void makeUnresponsive(String key) {
    silent = key;
  }

  /// Makes the key's records unreadable.
  public void damage(String key) {
    damaged.add(key);
  }

  public void repair() {
    damaged.clear();
  }

  public List<String> locked() {
    return List.copyOf(locks.keySet());
  }

  /// Each resolved lock, as `key@commit timestamp`.
  public List<String> resolved() {
    return List.copyOf(resolved);
  }

  public int scans() {
    return scans;
  }

  public int statusChecks() {
    return statusChecks;
  }

  public int resolutions() {
    return resolutions;
  }

  @Override
  public RegionLocation locate(Key stored) throws IOException {
    var region = regions.floorEntry(stored).getValue();
    if (!silent.isEmpty() && region.range().contains(encodeKey(silent))) {
      throw new IOException("region " + region.id() + " has no leader");
    }
    return new RegionLocation(RegionInfo.unreported(region), "");
  }

  @Override
  public ScanLockResponse scanLock(RegionLocation place, ScanLockRequest request) {
    scans++;
    var response = ScanLockResponse.newBuilder();
    locks
        .tailMap(request.getStartKey().toStringUtf8())
        .forEach((key, lock) -> {
          if (isIn(place, key)
              && lock.getLockVersion() <= request.getMaxVersion()
              && response.getLocksCount() < request.getLimit()) {
            response.addLocks(lock);
          }
        });
    return response.build();
  }

  @Override
  public CheckTxnStatusResponse check(RegionLocation place, CheckTxnStatusRequest request) {
    statusChecks++;
    var key = request.getPrimaryKey().toStringUtf8();
    var lock = locks.get(key);
    var response = CheckTxnStatusResponse.newBuilder();
    if (damaged.contains(key)) {
      return response.setError(DAMAGE).build();
    }
    if (lock != null && lock.getLockVersion() == request.getLockTs()) {
      boolean expired =
          (request.getLockTs() >>> 18) + lock.getLockTtl() < request.getCurrentTs() >>> 18;
      if (!expired || (lock.getUseAsyncCommit() && !request.getForceSyncCommit())) {
        return response.setLockTtl(lock.getLockTtl()).setLockInfo(lock).build();
      }
      locks.remove(key);
    } else if (!request.getRollbackIfNotExist() && !fates.containsKey(request.getLockTs())) {
      response.getErrorBuilder().getTxnNotFoundBuilder().setStartTs(request.getLockTs());
      return response.build();
    }
    return response.setCommitVersion(fates.computeIfAbsent(request.getLockTs(), _ -> 0L)).build();
  }

  @Override
  public CheckSecondaryLocksResponse check(
      RegionLocation place, CheckSecondaryLocksRequest request) {
    var lock = locks.get(request.getKeys(0).toStringUtf8());
    var response = CheckSecondaryLocksResponse.newBuilder();
    return lock != null && lock.getLockVersion() == request.getStartVersion()
        ? response.addLocks(lock).build()
        : response.setCommitTs(fates.getOrDefault(request.getStartVersion(), 0L)).build();
  }

  @Override
  public ResolveLockResponse resolveLock(RegionLocation place, ResolveLockRequest request) {
    resolutions++;
    for (var key : damaged) {
      if (isIn(place, key)
          && locks.containsKey(key)
          && request.getTxnInfosList().stream()
              .anyMatch(one -> one.getTxn() == locks.get(key).getLockVersion())) {
        return ResolveLockResponse.newBuilder().setError(DAMAGE).build();
      }
    }
    for (TxnInfo one : request.getTxnInfosList()) {
      fates.put(one.getTxn(), one.getStatus());
      locks
          .entrySet()
          .removeIf(entry -> {
            boolean goes =
                isIn(place, entry.getKey()) && entry.getValue().getLockVersion() == one.getTxn();
            if (goes) {
              resolved.add(entry.getKey() + "@" + one.getStatus());
            }
            return goes;
          });
    }
    return ResolveLockResponse.getDefaultInstance();
  }

  private static boolean isIn(RegionLocation place, String key) {
    return place.region().region().range().contains(encodeKey(key));
  }
}
