package dev.cairn.dashboard.history;

/// Copies a history between members, page by page. Copied entries are merged with the member's own,
/// so a member loses nothing to a leader that knows less.
///
/// Thread: [#pageAfter] from any; the others on the history loop.
final class HistoryCopier {
  /// Small, because a page shares the peer port with Raft messages.
  private static final int PAGE_BYTES = 256 << 10;

  private final History history;
  private final long source;
  private HistoryCursor cursor = HistoryCursor.START;

  /// `source` is a random number that identifies this process.
  HistoryCopier(History history, long source) {
    this.history = history;
    this.source = source;
  }

  /// The next page for a member that has copied up to `copied`.
  byte[] pageAfter(HistoryCursor copied) {
    long after = copied.source() == source ? copied.version() : 0;
    return new HistoryPage(source, history.changesAfter(after, PAGE_BYTES)).encode();
  }

  HistoryCursor cursor() {
    return cursor;
  }

  /// Merges a page from the leader. Returns whether it was full, so that more may follow.
  boolean apply(byte[] encoded) {
    var page = HistoryPage.decode(encoded);
    long bytes = 0;
    for (var change : page.changes()) {
      history.put(change.table(), change.entry());
      cursor = new HistoryCursor(page.source(), change.version());
      bytes += change.entry().heapBytes();
    }
    return bytes >= PAGE_BYTES;
  }
}
