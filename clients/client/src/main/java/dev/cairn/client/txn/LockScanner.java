package dev.cairn.client.txn;

import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.ScanCursor;
import java.util.List;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.ScanLockRequest;

/// Reads the locks of a range page by page. Not thread-safe.
final class LockScanner {
  private final RegionRequestSender sender;
  private final ScanCursor range;
  private int pageLocks;

  /// @param range a forward cursor, which the scan moves
  /// @param pageLocks a lock can have 16 KiB
  LockScanner(RegionRequestSender sender, ScanCursor range, int pageLocks) {
    this.sender = sender;
    this.range = range;
    this.pageLocks = pageLocks;
  }

  /// The locks that hold a put or a delete.
  static List<LockInfo> changes(List<LockInfo> locks) {
    return locks.stream()
        .filter(lock -> lock.getLockType() == Op.Put || lock.getLockType() == Op.Del)
        .toList();
  }

  boolean isDone() {
    return range.isDone();
  }

  /// The next locks of one Region, of transactions that started by `maxStartTs`.
  List<LockInfo> next(long maxStartTs, CallDeadline deadline) {
    var request =
        ScanLockRequest.newBuilder()
            .setStartKey(range.low())
            .setEndKey(range.high())
            .setMaxVersion(maxStartTs);
    var backoff = sender.backoff();
    while (true) {
      var location = sender.locate(range, deadline);
      request.setLimit(pageLocks);
      var response =
          sender
              .sendOnce(
                  location, Rpc.SCAN_LOCK, context -> request.setContext(context).build(), deadline)
              .response();
      if (response == null) {
        sender.sleepBeforeRetry(backoff.next(), deadline);
      } else if (pageLocks > 1 && Snapshot.isAbort(response.getError())) {
        pageLocks /= 2;
      } else if (response.hasError()) {
        throw KeyErrorMapper.toException(response.getError());
      } else {
        if (response.getLocksCount() < pageLocks) {
          range.skipRegion(location);
        } else {
          range.skipThrough(response.getLocks(pageLocks - 1).getKey());
        }
        return response.getLocksList();
      }
    }
  }
}
