package dev.cairn.pd.collection;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.cluster.RegionInfo;
import java.io.IOException;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;

/// Sends the RPCs for lock resolution to Region leaders. Calls block, and throw [IOException] if
/// there is no response or the Region cannot serve the request now. The implementation fills in the
/// request context.
public interface Leaders {
  /// Locates the Region that contains `stored`, a key encoded like Region boundaries.
  Place find(Key stored) throws IOException;

  /// Scans a batch of the Region's locks.
  ScanLockResponse scan(Place place, ScanLockRequest request) throws IOException;

  /// Checks a transaction's status at its primary key.
  CheckTxnStatusResponse check(Place place, CheckTxnStatusRequest request) throws IOException;

  /// Checks the secondary locks of an async commit transaction.
  CheckSecondaryLocksResponse check(Place place, CheckSecondaryLocksRequest request)
      throws IOException;

  /// Commits or rolls back the locks of decided transactions.
  ResolveLockResponse resolve(Place place, ResolveLockRequest request) throws IOException;

  /// A Region and the address of its leader's store.
  record Place(RegionInfo region, String address) {}
}
