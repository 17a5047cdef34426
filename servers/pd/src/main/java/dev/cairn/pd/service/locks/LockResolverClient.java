package dev.cairn.pd.service.locks;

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
public interface LockResolverClient {
  /// Locates the Region that contains `encodedKey`, a key encoded like Region boundaries.
  RegionLocation locate(Key encodedKey) throws IOException;

  /// Scans a batch of the Region's locks.
  ScanLockResponse scanLock(RegionLocation location, ScanLockRequest request) throws IOException;

  /// Checks a transaction's status at its primary key.
  CheckTxnStatusResponse check(RegionLocation location, CheckTxnStatusRequest request)
      throws IOException;

  /// Checks the secondary locks of an async commit transaction.
  CheckSecondaryLocksResponse check(RegionLocation location, CheckSecondaryLocksRequest request)
      throws IOException;

  /// Commits or rolls back the locks of decided transactions.
  ResolveLockResponse resolveLock(RegionLocation location, ResolveLockRequest request)
      throws IOException;

  /// A Region and the address of its leader's store.
  record RegionLocation(RegionInfo region, String address) {}
}
