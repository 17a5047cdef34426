package dev.cairn.pd.service.locks;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.rpc.txn.DamagedTxnException;
import dev.cairn.rpc.txn.TxnStatusResolver;
import java.io.IOException;
import java.util.List;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;

/// Sends the status checks of GC, one key at a time and without retries.
record TxnStatusRpcs(LockResolverClient client) implements TxnStatusResolver.Rpcs<IOException> {
  @Override
  public CheckTxnStatusResponse checkPrimary(CheckTxnStatusRequest.Builder request)
      throws IOException {
    return client.check(locate(request.getPrimaryKey()), request.build());
  }

  @Override
  public void checkSecondaries(
      List<ByteString> keys, TxnStatusResolver.SecondaryCheck<IOException> check)
      throws IOException {
    for (var key : keys) {
      var group = List.of(key);
      check.add(group, client.check(locate(key), check.request(group).build()));
      if (check.isConclusive()) {
        return;
      }
    }
  }

  @Override
  public IOException refusal(LockInfo lock, KeyError error) {
    if (error.getCairnIsDamaged()) {
      return new DamagedTxnException(error);
    }
    return new IOException(
        "cannot determine the status of transaction %s: %s"
            .formatted(Long.toUnsignedString(lock.getLockVersion()), error.toString().strip()));
  }

  private LockResolverClient.RegionLocation locate(ByteString key) throws IOException {
    return client.locate(Key.of(MemComparable.encode(key.toByteArray())));
  }
}
