package dev.cairn.raft.log;

import dev.cairn.raft.invariant.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A peer's whole log: the persisted entries, followed by the unstable tail. Its indexes satisfy:
///
/// `applied <= applying <= commit <= lastIndex`, `applying <= persisted <= lastIndex`
///
/// `applying` is the last index handed out for applying. `commit` may exceed `persisted`, because
/// other peers can form the quorum.
///
/// Used only on the node's thread.
public final class RaftLog {
  private static final long SCAN_BYTES = 1 << 20;

  private final LogView view;
  private final UnstableTail tail;
  private final PendingConfChanges pendingConfChanges = new PendingConfChanges();
  private long commit;
  private long applying;
  private long applied;
  private long savedCommit;
  private long savingCommit;
  private long savingNumber;
  private long snapshotIndex;
  private long lastDecidedIndex;

  /// Opens the persisted log.
  public RaftLog(LogView view, long commit, long applied) {
    long last = view.lastIndex();
    Invariant.check(
        view.firstIndex() - 1 <= applied && applied <= last,
        "applied index is outside the log: applied, last index",
        applied,
        last);
    Invariant.check(
        commit <= last,
        "commit index is past the end of the log: commit, last index",
        commit,
        last);
    this.view = view;
    this.tail = new UnstableTail(last);
    this.commit = Math.max(commit, applied);
    this.savedCommit = this.commit;
    this.applying = applied;
    this.applied = applied;
    this.lastDecidedIndex = applied;
    scanConfChanges(last);
  }

  private void scanConfChanges(long last) {
    for (long from = applied + 1; from <= last; ) {
      List<Entry> page = view.entries(from, last + 1, SCAN_BYTES);
      page.forEach(this::trackConfChange);
      from += page.size();
    }
    commitProvenConfChanges();
  }

  private void trackConfChange(Entry entry) {
    if (entry.kind() == EntryKind.CHANGE) {
      pendingConfChanges.add(entry.index());
    }
  }

  private void commitProvenConfChanges() {
    commit = Math.max(commit, pendingConfChanges.lastProvenCommitted());
  }

  /// The first readable index. The term of the index before it is also available.
  public long firstIndex() {
    SnapshotMeta snapshot = tail.snapshot();
    return snapshot == null ? view.firstIndex() : snapshot.index() + 1;
  }

  /// The last index.
  public long lastIndex() {
    return tail.lastIndex();
  }

  /// The term of the last entry.
  public long lastTerm() {
    return term(lastIndex());
  }

  /// The term at this index; 0 if it is compacted or past the end.
  public long term(long index) {
    if (index > lastIndex()) {
      return 0;
    }
    if (index >= tail.offset()) {
      return tail.get(index).term();
    }
    SnapshotMeta snapshot = tail.snapshot();
    if (snapshot != null) {
      return index == snapshot.index() ? snapshot.term() : 0;
    }
    return index < view.firstIndex() - 1 ? 0 : view.term(index);
  }

  /// Whether the log is known to have an entry of this term at this index.
  public boolean matches(long index, long term) {
    return index >= firstIndex() - 1 && index <= lastIndex() && term(index) == term;
  }

  /// Whether a log with this last entry is at least as up to date as ours (Raft paper 5.4.1).
  public boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
    long ourTerm = lastTerm();
    return otherLastTerm > ourTerm || (otherLastTerm == ourTerm && otherLastIndex >= lastIndex());
  }

  /// The last index at or before `index` whose term is at most `term`: the highest possible match
  /// with a log that has `term` at `index`. Stops at the compacted prefix.
  public long lastPossibleMatch(long index, long term) {
    long candidate = Math.min(index, lastIndex());
    while (candidate >= firstIndex() - 1 && term(candidate) > term) {
      candidate--;
    }
    return candidate;
  }

  /// Appends one entry at the end.
  public void append(Entry entry) {
    Invariant.check(
        entry.index() == lastIndex() + 1,
        "appended entry is not contiguous: index, last index",
        entry.index(),
        lastIndex());
    tail.append(entry);
    trackConfChange(entry);
    commitProvenConfChanges();
  }

  /// Appends a leader's entries after `prevIndex`, truncating any conflict. Returns the last
  /// matching index, or -1 if `prevIndex` does not match.
  public long merge(long prevIndex, long prevTerm, List<Entry> entries) {
    if (!matches(prevIndex, prevTerm)) {
      return -1;
    }
    int matching = 0;
    while (matching < entries.size()
        && matches(prevIndex + 1 + matching, entries.get(matching).term())) {
      matching++;
    }
    if (matching < entries.size()) {
      long from = prevIndex + 1 + matching;
      Invariant.check(
          from > commit, "append conflicts with a committed entry: index, commit", from, commit);
      if (from <= lastIndex()) {
        tail.truncateFrom(from);
        pendingConfChanges.truncateFrom(from);
      }
      for (Entry entry : entries.subList(matching, entries.size())) {
        append(entry);
      }
    }
    return prevIndex + entries.size();
  }

  /// Replaces the whole log with a snapshot that is past the commit index.
  public void restore(SnapshotMeta meta) {
    Invariant.check(
        meta.index() > commit,
        "snapshot is not past the commit index: snapshot, commit",
        meta.index(),
        commit);
    tail.restore(meta, commit);
    pendingConfChanges.truncateFrom(0);
    commit = meta.index();
    applying = meta.index();
    snapshotIndex = meta.index();
    lastDecidedIndex = meta.index();
  }

  /// Advances the commit index. Returns whether it changed.
  public boolean commitTo(long index) {
    if (index <= commit) {
      return false;
    }
    Invariant.check(
        index <= lastIndex(),
        "commit index is past the end of the log, which may have lost entries: commit, last index",
        index,
        lastIndex());
    commit = index;
    return true;
  }

  /// Returns entries from index `from`, up to `maxBytes` but at least one if any exist.
  public List<Entry> entries(long from, long maxBytes) {
    return slice(from, lastIndex() + 1, maxBytes);
  }

  /// Whether [#entries] may be called now; see [LogView#prefetch].
  public boolean prefetch(long from, long maxBytes) {
    return from >= tail.offset() || view.prefetch(from, tail.offset(), maxBytes);
  }

  private List<Entry> slice(long from, long to, long maxBytes) {
    if (from >= to) {
      return List.of();
    }
    if (from >= tail.offset()) {
      return tail.slice(from, to, maxBytes);
    }
    long stored = Math.min(to, tail.offset());
    List<Entry> storedEntries = view.entries(from, stored, maxBytes);
    Invariant.check(
        !storedEntries.isEmpty() && storedEntries.getFirst().index() == from,
        "log storage did not return the requested entry: index, entries returned",
        from,
        storedEntries.size());
    long bytes = 0;
    for (Entry entry : storedEntries) {
      bytes += entry.weight();
    }
    if (from + storedEntries.size() < stored || stored == to || bytes >= maxBytes) {
      return storedEntries;
    }
    List<Entry> all = new ArrayList<>(storedEntries);
    for (Entry entry : tail.slice(stored, to, maxBytes - bytes)) {
      bytes += entry.weight();
      if (bytes > maxBytes) {
        break;
      }
      all.add(entry);
    }
    return all;
  }

  /// Whether [#takeCommitted] would return entries.
  public boolean hasCommitted() {
    return applying < lastApplicableIndex();
  }

  /// A conf change is handed out only after a commit index that covers it is durable. Otherwise a
  /// crash could revert this peer to the old configuration with no other peer to correct it.
  private long lastApplicableIndex() {
    long end = Math.min(commit, tail.persisted());
    long unsaved = pendingConfChanges.firstAfter(savedCommit);
    return unsaved == 0 ? end : Math.min(end, unsaved - 1);
  }

  /// Whether a conf change is waiting for the commit index to be persisted.
  public boolean wantsCommitSaved() {
    long unsaved = pendingConfChanges.firstAfter(Math.max(savedCommit, savingCommit));
    return unsaved != 0 && unsaved <= commit;
  }

  /// Records that the output with this number persists the commit index.
  public void saveCommit(long number) {
    savingCommit = commit;
    savingNumber = number;
  }

  /// Returns the next committed and durable entries to apply, each only once.
  public List<Entry> takeCommitted(long maxBytes) {
    if (!hasCommitted()) {
      return List.of();
    }
    List<Entry> next = slice(applying + 1, lastApplicableIndex() + 1, maxBytes);
    applying += next.size();
    return next;
  }

  /// Records the applied index.
  public void onApplied(long index) {
    Invariant.check(
        index <= applying,
        "applied index is past the entries handed out: applied, handed out",
        index,
        applying);
    applied = Math.max(applied, index);
  }

  /// Records that the first pending conf change was applied or rejected.
  public void onChangeDecided() {
    Invariant.check(
        pendingConfChanges.anyUpTo(applying),
        "applied or rejected a conf change that was not handed out");
    lastDecidedIndex = pendingConfChanges.removeFirst();
  }

  /// Whether entries or a snapshot are waiting for the next output.
  public boolean hasUnhanded() {
    return tail.hasUnhanded();
  }

  /// The snapshot to put into the next output.
  public @Nullable SnapshotMeta unhandedSnapshot() {
    return tail.unhandedSnapshot();
  }

  /// Returns the entries to persist in the output with this number.
  public List<Entry> handOut(long number) {
    return tail.handOut(number);
  }

  /// Records that the outputs up to this number are durable.
  public void onPersisted(long number) {
    tail.onPersisted(number);
    if (number >= savingNumber) {
      savedCommit = Math.max(savedCommit, savingCommit);
    }
  }

  /// Whether a snapshot is not durable yet.
  public boolean isRestoring() {
    return tail.snapshot() != null;
  }

  /// Whether a snapshot is not applied yet; entries applied until then precede it.
  public boolean isInstalling() {
    return applied < snapshotIndex;
  }

  /// The commit index.
  public long commit() {
    return commit;
  }

  /// The applied index.
  public long applied() {
    return applied;
  }

  /// The last durable index.
  public long persisted() {
    return tail.persisted();
  }

  /// Whether the log has an unapplied conf change, committed or not.
  public boolean hasPendingChange() {
    return !pendingConfChanges.isEmpty();
  }

  /// Whether the log has a committed but unapplied conf change.
  public boolean hasCommittedPendingChange() {
    return pendingConfChanges.anyUpTo(commit);
  }

  /// The index of the last unapplied conf change, or 0.
  public long lastPendingChange() {
    return pendingConfChanges.last();
  }

  /// The index of the last conf change applied or rejected. After a restart or snapshot, the
  /// applied index at that point.
  public long lastDecidedChange() {
    return lastDecidedIndex;
  }
}
