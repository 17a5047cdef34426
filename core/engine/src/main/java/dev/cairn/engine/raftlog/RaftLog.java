package dev.cairn.engine.raftlog;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Durable storage for the logs of many Raft groups.
///
/// Each group has a hard state, contiguous entries, and the index and term of the last truncated
/// entry. Any thread may read at any time; one thread at a time writes. After a write fails, the
/// state on disk is unknown and all later writes fail with the same exception.
public interface RaftLog extends AutoCloseable {
  /// Creates an empty batch.
  Batch batch();

  /// Appends the batch and makes it durable with one fdatasync, shared by all groups in the batch.
  /// It is visible to reads on return.
  void write(Batch batch);

  /// The ids of the groups that have any state, ascending.
  SortedSet<Long> groups();

  /// The group's hard state; [HardStateRecord#NONE] if it has none.
  HardStateRecord hardState(long group);

  /// The index of the last truncated entry, 0 for none.
  long truncatedIndex(long group);

  /// The term of the last truncated entry, 0 for none.
  long truncatedTerm(long group);

  /// Index of the last entry; the truncated index when there are no entries.
  long lastIndex(long group);

  /// The term at [#lastIndex].
  long lastTerm(long group);

  /// The term at `index`, which must be the truncated index or an existing entry.
  long term(long group, long index);

  /// The entries from `from` (inclusive) to `to` (exclusive), limited to `maxBytes` of payload but
  /// at least one. All of them must exist.
  List<LogEntry> entries(long group, long from, long to, long maxBytes);

  /// Whether the entry at `index`, which must exist, can be read without the disk.
  default boolean isCached(long group, long index) {
    return true;
  }

  /// A hint that the entries up to and including `index` will probably not be read again, so they
  /// need not stay in memory. Any thread.
  default void releaseCached(long group, long index) {}

  /// Selects [#entries] now and returns the read, which later changes to the log do not affect. It
  /// must be run exactly once, on any thread.
  default Supplier<List<LogEntry>> prepareRead(long group, long from, long to, long maxBytes) {
    var entries = entries(group, from, to, maxBytes);
    return () -> entries;
  }

  /// The small opaque value that the application stores with the group's log, or null.
  byte @Nullable [] note(long group);

  /// The total payload size of the group's remaining entries.
  long sizeBytes(long group);

  /// Reclaims the disk space of obsolete records without stalling writers. Call it periodically,
  /// from one thread at a time. Returns whether more work remains.
  boolean collectGarbage();

  /// Bytes on disk.
  long diskBytes();

  /// For each group with entries that were written before the log's last `bytes`, the highest index
  /// of those. Expensive.
  default SortedMap<Long, Long> entriesOlderThan(long bytes) {
    return new TreeMap<>();
  }

  /// The highest index such that the entries after it, through `last`, have more than `bytes` of
  /// payload. The truncated index if there is none.
  default long indexBeforeTail(long group, long last, long bytes) {
    return truncatedIndex(group);
  }

  @Override
  void close();

  /// Changes to the logs, applied in order and atomically for each group. Not thread-safe.
  interface Batch {
    /// Appends consecutive entries, replacing existing entries from the first index on. That index
    /// must be greater than the truncated index and at most one past the last entry.
    void append(long group, List<LogEntry> entries);

    /// Sets the hard state.
    void hardState(long group, HardStateRecord state);

    /// Drops the entries up to `index` (inclusive). If the log ends before `index` or has another
    /// term there, drops all entries and continues after `index`, as installing a snapshot
    /// requires.
    void truncate(long group, long index, long term);

    /// Sets the note.
    void note(long group, byte[] note);

    /// Deletes all state of the group.
    void delete(long group);

    /// Whether the batch has no changes.
    boolean isEmpty();

    /// The approximate size in bytes.
    long sizeBytes();
  }
}
