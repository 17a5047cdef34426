package dev.cairn.server.handler;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.net.access.KeyspaceSet;
import java.util.List;
import java.util.function.IntPredicate;
import kvproto.kvrpcpb.Mutation;

/// Decides whether all keys that a request names lie in the given keyspaces of an API V2 store. The
/// keyspace in a request's context is only the client's claim and is ignored. An empty list of keys
/// or ranges is never in scope.
public record KeyScope(IntPredicate keyspaces) {
  public KeyScope(KeyspaceSet keyspaces) {
    this(keyspaces::contains);
  }

  /// Whether a Region, given by its stored keys, lies within one of the keyspaces.
  public boolean coversRegion(KeyRange region) {
    // The encoding leaves the first eight bytes unchanged.
    var start = ByteString.copyFrom(region.start().bytes());
    if (!key(start)) {
      return false;
    }
    var first = StoredKeys.of(start.substring(0, KeyPrefix.KEYSPACE_BYTES).toByteArray());
    var end = StoredKeys.of(KeyPrefix.after(start, KeyPrefix.KEYSPACE_BYTES));
    return new KeyRange(first, end).contains(region);
  }

  public boolean key(ByteString key) {
    if (key.size() < KeyPrefix.KEYSPACE_BYTES || (key.byteAt(0) != 'r' && key.byteAt(0) != 'x')) {
      return false;
    }
    int id = 0;
    for (int i = 1; i < KeyPrefix.KEYSPACE_BYTES; i++) {
      id = id << Byte.SIZE | Byte.toUnsignedInt(key.byteAt(i));
    }
    return keyspaces.test(id);
  }

  public boolean keys(List<ByteString> keys) {
    return !keys.isEmpty() && keys.stream().allMatch(this::key);
  }

  public boolean mutations(List<Mutation> mutations) {
    return !mutations.isEmpty() && mutations.stream().allMatch(mutation -> key(mutation.getKey()));
  }

  public boolean range(ByteString low, ByteString high) {
    return key(low) && KeyPrefix.isShared(low, high, KeyPrefix.KEYSPACE_BYTES);
  }

  public boolean range(ByteString start, ByteString end, boolean reverse) {
    return reverse ? range(end, start) : range(start, end);
  }

  /// For the requests whose handlers end an open range at the end of its keyspace.
  public boolean openRange(ByteString low, ByteString high) {
    return high.isEmpty() ? key(low) : range(low, high);
  }

  public boolean ranges(List<kvproto.kvrpcpb.KeyRange> ranges, boolean reverse) {
    return !ranges.isEmpty()
        && ranges.stream()
            .allMatch(range -> range(range.getStartKey(), range.getEndKey(), reverse));
  }
}
