package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import java.util.NavigableMap;
import java.util.Set;
import kvproto.kvrpcpb.Mutation;
import org.jspecify.annotations.Nullable;

/// The mutations and timestamps that a transaction is about to commit.
///
/// @param startedAtCommit whether `startTs` was obtained after commit was called
/// @param locked the keys that it has locked pessimistically
/// @param forUpdateTs the highest ts of its pessimistic locks, or 0
/// @param validator null if no reads need validation
record CommitPlan(
    long startTs,
    boolean startedAtCommit,
    NavigableMap<ByteString, Mutation> mutations,
    ByteString primary,
    Set<ByteString> locked,
    long forUpdateTs,
    @Nullable ReadValidator validator,
    LockWaitLimit lockWaits) {
  /// The encoded size of all mutations.
  long bytes() {
    return mutations.values().stream().mapToLong(Mutation::getSerializedSize).sum();
  }
}
