package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.ResponseItems;
import java.util.List;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;

/// Collects the pairs of a transactional batch get. Not thread-safe.
final class TxnPairCollector {
  private final ResponseItems<KvPair> pairs;
  private long bytesRead;

  TxnPairCollector(RequestMemory memory, long bytesMax) {
    this.pairs = new ResponseItems<>(memory, bytesMax);
  }

  void add(ByteString key, GetResult.Value found, boolean includeCommitTs) {
    var pair = KvPair.newBuilder().setKey(key);
    if (found.bytes().length > 0) {
      pair.setValue(TxnProtoConverter.wrap(found.bytes()));
    }
    if (includeCommitTs) {
      pair.setCommitTs(found.commitTs());
    }
    bytesRead += (long) key.size() + found.bytes().length;
    pairs.add(pair.build());
  }

  /// Adds a key error in place of a pair.
  void add(KeyError error) {
    pairs.add(Refusals.failedPair(error));
  }

  /// The size of the keys and values read.
  long bytesRead() {
    return bytesRead;
  }

  List<KvPair> pairs() {
    return pairs.list();
  }
}
