package dev.cairn.multiraft.group;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.LogView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One group's view of the Raft log, as its node reads it. The log writer truncates asynchronously,
/// but this view hides the entries as soon as truncation is requested, so the node never reads
/// entries that are being deleted.
///
/// Thread: the group's poller.
final class GroupLog implements LogView {
  private static final byte NORMAL = 0;
  private static final byte CHANGE = 1;

  /// Applied entries that stay cached, for a merge and for a next leader's slower followers.
  private static final int CACHED_TAIL = 16;

  private final RaftLog log;
  private final long group;
  private final Consumer<Supplier<List<Entry>>> prefetcher;
  private boolean prefetching;
  private List<Entry> prefetched = List.of();
  private long truncatedIndex;
  private long truncatedTerm;

  /// @param prefetcher runs a read on another thread, then calls [#finishPrefetch] on the poller
  GroupLog(RaftLog log, long group, Consumer<Supplier<List<Entry>>> prefetcher) {
    this.prefetcher = prefetcher;
    this.log = log;
    this.group = group;
    this.truncatedIndex = log.truncatedIndex(group);
    this.truncatedTerm = log.truncatedTerm(group);
  }

  /// Hides the entries up to and including `index`.
  void truncate(long index, long term) {
    truncatedIndex = index;
    truncatedTerm = term;
  }

  /// Frees the cached entries that neither the apply worker nor a peer needs. Kept until the cache
  /// is full, they would be copied by each young collection of the JVM and then fill the old
  /// generation.
  void releaseThrough(long index) {
    log.releaseCached(group, index - CACHED_TAIL);
  }

  @Override
  public long firstIndex() {
    return truncatedIndex + 1;
  }

  @Override
  public long lastIndex() {
    return Math.max(truncatedIndex, log.lastIndex(group));
  }

  @Override
  public long term(long index) {
    return index == truncatedIndex ? truncatedTerm : log.term(group, index);
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    return isPrefetched(from)
        ? prefetched.subList(0, (int) Math.min(prefetched.size(), to - from))
        : fromStore(log.entries(group, from, to, maxBytes));
  }

  @Override
  public boolean prefetch(long from, long to, long maxBytes) {
    if (isPrefetched(from) || log.isCached(group, from)) {
      return true;
    }
    if (!prefetching) {
      prefetching = true;
      var read = log.prepareRead(group, from, to, maxBytes);
      prefetcher.accept(() -> fromStore(read.get()));
    }
    return false;
  }

  /// Offers `entries` only while `send` runs: afterwards a new leader may replace them.
  void finishPrefetch(List<Entry> entries, Runnable send) {
    prefetching = false;
    prefetched = entries;
    send.run();
    prefetched = List.of();
  }

  private boolean isPrefetched(long from) {
    return !prefetched.isEmpty() && prefetched.getFirst().index() == from;
  }

  private static List<Entry> fromStore(List<LogEntry> stored) {
    var entries = new ArrayList<Entry>(stored.size());
    for (var entry : stored) {
      entries.add(new Entry(entry.term(), entry.index(), kind(entry), entry.data()));
    }
    return entries;
  }

  static List<LogEntry> toStore(List<Entry> entries) {
    var stored = new ArrayList<LogEntry>(entries.size());
    for (var entry : entries) {
      stored.add(new LogEntry(entry.index(), entry.term(), code(entry.kind()), entry.data()));
    }
    return stored;
  }

  private static byte code(EntryKind kind) {
    return switch (kind) {
      case NORMAL -> NORMAL;
      case CHANGE -> CHANGE;
    };
  }

  static EntryKind kind(LogEntry entry) {
    return switch (entry.kind()) {
      case NORMAL -> EntryKind.NORMAL;
      case CHANGE -> EntryKind.CHANGE;
      default ->
          throw new CairnException(
              ErrorCode.DATA_VERSION_UNKNOWN,
              "raft log entry " + entry.index() + " has unknown kind " + entry.kind());
    };
  }
}
