package dev.cairn.base.history;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A store's calls to PD's record of breaks. No call blocks, and every future completes eventually.
public interface BreakGateway {
  /// How far the change of a break has come.
  enum Stage {
    /// It may start, or is still running.
    OPEN,
    /// It has or may have taken effect, and cannot take effect unseen any more.
    ENDED,
    /// It was refused.
    CANCELLED
  }

  /// Completes once the record is durable. Safe to repeat.
  CompletableFuture<?> report(HistoryBreak change, Stage stage);

  /// The breaks that are open or ended after `timestamp`, as of a moment after this call.
  CompletableFuture<List<HistoryBreak>> after(long timestamp);
}
