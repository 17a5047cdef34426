package dev.cairn.functions;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The input and the data of one call. Keys have no keyspace prefix. Reads see the call's own
/// writes and no expired pairs. An access outside of the call's ranges or limits throws
/// [FunctionException].
///
/// Thread: the one that runs the function.
public interface CallContext {
  ByteString argument();

  /// The name in the caller's certificate; empty without one.
  String caller();

  /// The first key of each of the call's ranges. There is at least one.
  List<Key> keys();

  byte @Nullable [] get(Key key);

  /// The first key at or after `from` in the range that contains or ends at `from`, or null.
  @Nullable Key seek(Key from);

  /// Visits the call's first range until `visitor` returns false. Only for a function that never
  /// writes.
  void scan(boolean reverse, Visitor visitor);

  /// A `ttlSeconds` of 0 means no expiry.
  void put(Key key, byte[] value, long ttlSeconds);

  /// Like [#put], but a key that exists keeps its expiry.
  void update(Key key, byte[] value, long ttlSeconds);

  void delete(Key key);

  /// Reports CPU time that the call has used, for quotas.
  void chargeCpu(long nanos);

  /// Receives the pairs of a scan.
  interface Visitor {
    /// `value` is null if the pair has expired or belongs to a transaction.
    boolean visit(Key key, byte @Nullable [] value);
  }
}
