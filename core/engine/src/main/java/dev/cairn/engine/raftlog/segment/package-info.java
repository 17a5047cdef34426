/// The file-based Raft log store, [dev.cairn.engine.raftlog.segment.SegmentRaftLog].
///
/// All groups share one stream of batches, split into segment files (see
/// [dev.cairn.engine.raftlog.segment.SegmentFormat]). Each group has an in-memory index; entries
/// are on disk, and the newest are also cached. GC deletes segments oldest first, after rewriting
/// their live records to the end of the stream. This makes replay from the oldest segment correct:
/// a record that supersedes another is never deleted before it.
///
/// Invariants: a batch is synced before the next is written, so an invalid batch is a torn write if
/// nothing follows it, and corruption otherwise. The index changes only under the write lock, after
/// the sync. Readers hold a group's monitor only to copy positions, never during disk I/O. Start
/// reading at `SegmentRaftLog#write`.
@NullMarked
package dev.cairn.engine.raftlog.segment;

import org.jspecify.annotations.NullMarked;
