package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.server.admission.MemoryPermit;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// Collects the pairs of a transactional read, within the response size limit and the memory quota.
/// Clients take a short result to mean that there are no more pairs, so a response that does not
/// fit fails instead of being truncated. Not thread-safe.
final class TxnPairCollector {
  /// The maximum encoded size of a pair besides its key and value.
  private static final long OVERHEAD_BYTES = 64;

  /// The memory of a pair besides its key and value.
  private static final long MEMORY_BYTES = 192;

  private final MemoryPermit permit;
  private final long bytesMax;
  private final List<KvPair> pairs = new ArrayList<>();
  private long bytesRead;
  private long bytes;
  private @Nullable RegionError quotaError;

  TxnPairCollector(MemoryPermit permit, long bytesMax) {
    this.permit = permit;
    this.bytesMax = bytesMax;
  }

  /// Adds a value. Returns false if the read should stop.
  boolean add(ByteString key, GetResult.Value found, boolean includeCommitTs) {
    var pair = KvPair.newBuilder().setKey(key);
    if (found.bytes().length > 0) {
      pair.setValue(TxnProtoConverter.wrap(found.bytes()));
    }
    if (includeCommitTs) {
      pair.setCommitTs(found.commitTs());
    }
    long size = (long) key.size() + found.bytes().length;
    bytesRead += size;
    return add(pair.build(), size);
  }

  /// Adds a key error in place of a pair. Returns false if the read should stop.
  boolean add(KeyError error) {
    return add(KvPair.newBuilder().setError(error).build(), error.getSerializedSize());
  }

  private boolean add(KvPair pair, long size) {
    pairs.add(pair);
    bytes += size + OVERHEAD_BYTES;
    if (!permit.tryAdd(size + MEMORY_BYTES)) {
      quotaError = permit.busyError();
    }
    return quotaError == null && bytes <= bytesMax;
  }

  int size() {
    return pairs.size();
  }

  /// The size of the keys and values read.
  long bytesRead() {
    return bytesRead;
  }

  /// The error if the memory quota ran out, or null.
  @Nullable RegionError quotaError() {
    return quotaError;
  }

  /// The error if the response is too large, or null.
  @Nullable KeyError sizeError() {
    return bytes <= bytesMax
        ? null
        : KeyErrors.abort(
            "the response would exceed " + bytesMax + " bytes; request fewer keys at once");
  }

  List<KvPair> pairs() {
    return pairs;
  }

  /// Builds the single pair of a failed response, where old clients look for the error.
  static KvPair failed(KeyError error) {
    return KvPair.newBuilder().setError(error).build();
  }
}
