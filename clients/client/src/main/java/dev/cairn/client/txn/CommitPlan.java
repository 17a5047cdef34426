package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Mutation;
import org.jspecify.annotations.Nullable;

/// The mutations and timestamps that a transaction is about to commit.
///
/// @param startedAtCommit whether `startTs` was obtained after commit was called
/// @param validator null if no reads need validation
/// @param isHot whether a key is known to have a queue, which the next attempt will join
/// @param isLarge see [#needsSeveralPrewrites]
record CommitPlan(
    long startTs,
    boolean startedAtCommit,
    NavigableMap<ByteString, Mutation> mutations,
    ByteString primary,
    Locks locks,
    @Nullable ReadValidator validator,
    LockWaitLimit lockWaits,
    Predicate<ByteString> isHot,
    boolean isLarge) {
  /// The transaction's pessimistic locks.
  ///
  /// @param expectedTs the for_update_ts of each fair lock. A late duplicate of its request could
  ///   replace a lost lock in spite of a commit in between, but not with the same ts
  /// @param forUpdateTs the highest ts of the locks, or 0
  /// @param mayBeAheadOfPd whether a store has chosen `forUpdateTs`
  record Locks(
      Set<ByteString> keys,
      Map<ByteString, Long> expectedTs,
      long forUpdateTs,
      boolean mayBeAheadOfPd) {
    static final Locks NONE = new Locks(Set.of(), Map.of(), 0, false);
  }

  CommitRequest commitRequest(Context.Builder context, List<ByteString> keys, long ts) {
    return CommitRequest.newBuilder()
        .setContext(context)
        .setStartVersion(startTs)
        .setCommitVersion(ts)
        .addAllKeys(keys)
        .build();
  }

  /// Whether the mutations need several prewrites even in one Region.
  static boolean needsSeveralPrewrites(Map<ByteString, Mutation> mutations, ByteString primary) {
    long bytes = (long) mutations.size() * primary.size();
    for (var mutation : mutations.values()) {
      bytes += mutation.getSerializedSize();
      if (RegionGroups.isLarge(mutations.size(), bytes)) {
        return true;
      }
    }
    return false;
  }
}
