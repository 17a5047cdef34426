package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import java.io.IOException;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.pdpb.Region;

/// A store's way to the leaders of all Regions. Calls block for a bounded time, make one attempt,
/// and throw [IOException] if there is no response. Thread-safe.
public interface RegionLeaders {
  /// The Region that contains a stored key, and its leader, as PD knows them.
  Region locate(Key stored) throws IOException;

  /// Sends the request to the store of the peer in its context.
  CheckTxnStatusResponse send(CheckTxnStatusRequest request) throws IOException;

  /// Sends the request to the store of the peer in its context.
  CheckSecondaryLocksResponse send(CheckSecondaryLocksRequest request) throws IOException;
}
