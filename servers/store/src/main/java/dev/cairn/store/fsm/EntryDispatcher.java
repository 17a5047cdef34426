package dev.cairn.store.fsm;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.LogEntryCodec.Decoded;
import dev.cairn.store.confchange.ConfChangeApplier;
import dev.cairn.store.ingest.IngestApplier;
import dev.cairn.store.inspect.RegionChecksumCache;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.maintenance.RaftLogCompactor;
import dev.cairn.store.maintenance.UnflushedConfChanges;
import dev.cairn.store.merge.MergeApplier;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.split.SplitApplier;
import dev.cairn.store.split.SplitCommand;
import dev.cairn.store.split.SplitReplay;
import dev.cairn.store.write.WriteApplier;
import java.util.function.Predicate;

/// Decodes a committed entry and passes it to the operation that applies it.
///
/// Thread: any apply worker.
///
/// @param background computes checksums, or returns false if its queue is full
record EntryDispatcher(
    WriteApplier writes,
    IngestApplier ingests,
    SplitApplier splits,
    RegionChecksumCache checksums,
    Predicate<Runnable> background,
    UnflushedConfChanges confChanges)
    implements RegionApplier.Dispatcher {
  @Override
  public void apply(RegionApplier applier, RegionApplier.Work work, ApplyContext context) {
    switch (work.entry().kind()) {
      case NORMAL -> applyNormal(applier, work, context);
      case CHANGE -> {
        applier.requireFlushBeforeSplit(work.entry());
        ConfChangeApplier.apply(applier, work.entry(), context);
        confChanges.add(applier.region().id(), work.entry().index());
      }
    }
  }

  private void applyNormal(RegionApplier applier, RegionApplier.Work work, ApplyContext context) {
    var entry = work.entry();
    var command = LogEntryCodec.decode(entry.data());
    if (!SplitReplay.supports(command)) {
      applier.requireFlushBeforeSplit(entry);
    }
    switch (command) {
      case Decoded.Empty _ -> {}
      case Decoded.Writes decoded -> writes.apply(applier, decoded, work, context);
      case Decoded.Ingests(var ingest) -> ingests.apply(applier, ingest, work, context);
      case Decoded.DestroysRange(var range) -> applyDestroyRange(applier, range, work, context);
      case Decoded.Checksum _ -> applyChecksum(applier, work, context);
      case Decoded.Splits(var payload) ->
          splits.apply(applier, SplitCommand.decode(payload), entry, context);
      case Decoded.PreparesMerge(var prepare) ->
          MergeApplier.prepare(applier, prepare, entry, context);
      case Decoded.CommitsMerge(var commit) ->
          MergeApplier.beginCommit(applier, commit, entry, context);
      case Decoded.RollsBackMerge(var rollback) ->
          MergeApplier.rollback(applier, rollback, entry, context);
      case Decoded.Compact(var index, _) ->
          RaftLogCompactor.applyCompact(applier, index, entry, context);
    }
  }

  /// Observers are not told. They learn of it from the break in history.
  private void applyDestroyRange(
      RegionApplier applier, KeyRange range, RegionApplier.Work work, ApplyContext context) {
    applier.onWrite(work.entry());
    var own = applier.region().range();
    if (own.overlaps(range)) {
      PeerRemoval.deleteRange(context.batch(), own.intersection(range));
    }
    context.afterWrite(() -> {
      applier.send(new SplitMessage.SizeChanged());
      work.callbacks().forEach(callback -> callback.accept(WriteOutcome.Applied.INSTANCE));
    });
  }

  private void applyChecksum(RegionApplier applier, RegionApplier.Work work, ApplyContext context) {
    applier.writePrevious(context);
    checksums.compute(applier.region(), RegionApplier.position(work.entry()), background);
    work.callbacks().forEach(callback -> callback.accept(WriteOutcome.Applied.INSTANCE));
  }
}
