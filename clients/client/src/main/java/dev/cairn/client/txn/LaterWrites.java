package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.RegionGroups.Next;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.Op;

/// Finds the keys that were put or deleted after a timestamp, even if their value is the same.
///
/// A read with the isolation `RCCheckTS` names the keys that have any later record. That includes
/// the records of rollbacks and of locks, so the latest change of each such key decides. TiKV
/// answers that question with the key's whole history.
record LaterWrites(RegionRequestSender sender, long timestamp, CallDeadline deadline) {
  /// The caller must hold the locks of `keys`, so that no commit is pending on them.
  Set<ByteString> among(Collection<ByteString> keys) {
    Set<ByteString> written = ConcurrentHashMap.newKeySet();
    new RegionGroups(sender)
        .forEachRegion(keys, deadline, (location, part) -> check(location, part, written));
    return written;
  }

  private Next check(RegionLocation location, List<ByteString> keys, Set<ByteString> written) {
    var response =
        sender
            .sendOnce(
                location,
                Rpc.BATCH_GET,
                context ->
                    BatchGetRequest.newBuilder()
                        .setContext(context.setIsolationLevel(IsolationLevel.RCCheckTS))
                        .addAllKeys(keys)
                        .setVersion(timestamp)
                        .build(),
                deadline)
            .response();
    if (response == null) {
      return Next.RETRY;
    }
    if (response.hasError()) {
      throw unreadable(KeyErrorMapper.format(response.getError()));
    }
    for (var error : Snapshot.errors(null, response.getPairsList())) {
      if (!error.hasConflict()) {
        throw unreadable(KeyErrorMapper.format(error));
      }
      var key = error.getConflict().getKey();
      if (hasLaterChange(key)) {
        written.add(key);
      }
    }
    return Next.DONE;
  }

  private boolean hasLaterChange(ByteString key) {
    var response =
        sender.sendWithRetry(
            key,
            Rpc.HISTORY,
            context ->
                MvccGetByKeyRequest.newBuilder()
                    .setContext(context)
                    .setKey(key)
                    .setCairnLatestChangeOnly(true)
                    .build(),
            deadline);
    if (!response.getError().isEmpty()) {
      throw unreadable(response.getError());
    }
    return response.getInfo().getWritesList().stream()
        .filter(write -> write.getType() == Op.Put || write.getType() == Op.Del)
        .anyMatch(write -> Timestamps.isAfter(write.getCommitTs(), timestamp));
  }

  private static RejectedException unreadable(String reason) {
    return new RejectedException("cannot check for later writes: " + reason, null);
  }
}
