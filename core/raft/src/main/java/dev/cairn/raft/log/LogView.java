package dev.cairn.raft.log;

import java.util.List;

/// Read access to the persisted log, which the application provides to its
/// [dev.cairn.raft.RaftNode].
///
/// Contract:
/// - Once an output is reported as persisted, this view reflects it: its entries replace all from
///   the first one's index on; after a snapshot at index i the log is empty, with `firstIndex() ==
///   i + 1` and the snapshot's term at i. Reflecting it earlier is allowed.
/// - The log may be compacted up to the applied index between calls to the node, never during one.
/// - Called only on the node's thread. It may block on disk; the caller's byte limits bound the
///   time.
/// - A failed read throws, and the node must then be discarded.
public interface LogView {
  /// The index after the last compacted entry, even if the log is empty.
  long firstIndex();

  /// The index of the last entry, `firstIndex() - 1` if there is none.
  long lastIndex();

  /// The term of the entry at `index`, for `firstIndex() - 1 <= index <= lastIndex()`.
  long term(long index);

  /// The entries of `[from, to)`, limited to `maxBytes` by [Entry#weight]. Never empty if `from <
  /// to`, so the first entry may exceed the limit. Requires `firstIndex() <= from` and `to <=
  /// lastIndex() + 1`.
  List<Entry> entries(long from, long to, long maxBytes);

  /// Called before a leader reads entries for a follower. A view that would block may start the
  /// read elsewhere and return false; it then calls [dev.cairn.raft.RaftNode#onPrefetched] when
  /// done.
  default boolean prefetch(long from, long to, long maxBytes) {
    return true;
  }
}
