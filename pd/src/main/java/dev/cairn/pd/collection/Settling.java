package dev.cairn.pd.collection;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.TxnInfo;

/// Scans the Regions of a GC scope once and resolves their locks up to a timestamp.
///
/// This must finish before old versions are collected. A lock's outcome is stored at the
/// transaction's primary key as an ordinary write record, and without that record part of a
/// committed transaction would be rolled back.
///
/// An old transaction may still lock a key in a Region that was already scanned. That is safe,
/// because it can no longer commit at a timestamp before the scan.
///
/// Not thread-safe.
final class Settling {
  private static final int LOCKS_AT_ONCE = 256;

  private final Leaders leaders;
  private final LongSupplier timestamps;
  private final long until;
  private final KeyRange range;
  private final Predicate<ByteString> inScope;
  private Key next;
  private boolean finished;
  private long settled;

  /// Creates a task for transactions with a start ts up to `until`. It visits the Regions in
  /// `range` and resolves the locks whose key or primary key is `inScope`.
  Settling(
      Leaders leaders,
      LongSupplier timestamps,
      long until,
      KeyRange range,
      Predicate<ByteString> inScope) {
    this.leaders = leaders;
    this.timestamps = timestamps;
    this.until = until;
    this.range = range;
    this.inScope = inScope;
    this.next = range.start();
    this.settled = until;
  }

  /// Once the scan has finished, the timestamp up to which all locks are resolved. A live
  /// transaction keeps it below the target.
  long settled() {
    return settled;
  }

  /// The key at which the scan resumes.
  Key next() {
    return next;
  }

  /// Continues the scan for up to `count` Regions while `may` returns true. Returns whether it has
  /// finished. Throws [IOException] if a Region's locks cannot be resolved now; the next call
  /// retries that Region.
  boolean walk(int count, BooleanSupplier may) throws IOException {
    for (int i = 0; i < count && !finished && may.getAsBoolean(); i++) {
      var place = leaders.find(next);
      settle(place);
      next = place.region().region().range().end();
      finished = next.isEmpty() || !range.contains(next);
    }
    return finished;
  }

  private void settle(Leaders.Place place) throws IOException {
    var from = ByteString.EMPTY;
    int found;
    do {
      var request =
          ScanLockRequest.newBuilder()
              .setMaxVersion(until)
              .setStartKey(from)
              .setLimit(LOCKS_AT_ONCE)
              .build();
      var answer = leaders.scan(place, request);
      check(answer.hasError(), answer.getError());
      settle(place, answer.getLocksList());
      found = answer.getLocksCount();
      if (found > 0) {
        var last = Key.of(answer.getLocks(found - 1).getKey().toByteArray());
        from = ByteString.copyFrom(last.next().bytes());
      }
    } while (found == LOCKS_AT_ONCE);
  }

  private void settle(Leaders.Place place, List<LockInfo> locks) throws IOException {
    var request = ResolveLockRequest.newBuilder();
    var asked = new HashSet<Long>();
    for (var lock : locks) {
      if (!inScope.test(lock.getKey()) && !inScope.test(lock.getPrimaryLock())) {
        continue;
      }
      // A pessimistic lock holds no data, so it does not affect reads of old versions.
      if (lock.getLockType() == Op.PessimisticLock || !asked.add(lock.getLockVersion())) {
        continue;
      }
      switch (new Inquiry(leaders).ask(lock, timestamps.getAsLong())) {
        case Inquiry.Fate.Decided(long commitTs) ->
            request.addTxnInfos(
                TxnInfo.newBuilder().setTxn(lock.getLockVersion()).setStatus(commitTs));
        case Inquiry.Fate.Alive() -> {
          long before = lock.getLockVersion() - 1;
          settled = Long.compareUnsigned(before, settled) < 0 ? before : settled;
        }
      }
    }
    if (request.getTxnInfosCount() > 0) {
      var answer = leaders.resolve(place, request.build());
      check(answer.hasError(), answer.getError());
    }
  }

  private static void check(boolean isWrong, KeyError error) throws IOException {
    if (isWrong) {
      throw new IOException("locks cannot be resolved: " + error.toString().strip());
    }
  }
}
