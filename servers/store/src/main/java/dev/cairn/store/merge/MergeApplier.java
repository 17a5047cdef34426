package dev.cairn.store.merge;

import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.command.CommitMerge;
import dev.cairn.store.command.PrepareMerge;
import dev.cairn.store.command.RollbackMerge;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.region.LocalPeerState;

/// Applies merge entries. An entry that does not match the peer's state has no effect.
///
/// Thread: any apply worker.

public final class MergeApplier {
  private MergeApplier() {}

  /// Pauses, so that no other peer learns of the commit before this one has stopped serving.
  public static void prepare(
      RegionApplier applier, PrepareMerge prepare, Entry entry, ApplyContext context) {
    if (!prepare.isApplicable(applier.state())) {
      return;
    }
    applier.writePrevious(context);
    applier.pause();
    applier.stageState(prepare.apply(applier.state(), entry.index()), context);
    applier.writeThrough(RegionApplier.position(entry), context);
    applier.send(new MergeMessage.Prepared(entry.index(), applier.state()));
  }

  public static void rollback(
      RegionApplier applier, RollbackMerge rollback, Entry entry, ApplyContext context) {
    if (rollback.isApplicable(applier.state())) {
      applier.stageState(rollback.apply(applier.state()), context);
      applier.report(entry, new ApplyResult.MergeRolledBack(applier.state()), context);
    }
  }

  /// Pauses until the local source has caught up and stopped; [#finishCommit] follows.
  public static void beginCommit(
      RegionApplier applier, CommitMerge commit, Entry entry, ApplyContext context) {
    if (commit.isApplicable(applier.state())) {
      applier.writePrevious(context);
      applier.pause();
      applier.send(new MergeMessage.AwaitSource(commit, RegionApplier.position(entry)));
    }
  }

  /// Takes over the source's data in one batch. That need not be durable yet: the source's peer and
  /// log are kept until it is, so a replay after a crash finds them.
  static void finishCommit(
      RegionApplier applier,
      MergeMessage.AwaitSource awaited,
      LocalPeerState source,
      ApplyContext context) {
    context.writeBatch();
    var merged = awaited.commit().apply(applier.state(), source);
    PeerRemoval.stageMergedTombstone(context.batch(), source, merged.region());
    applier.stageState(merged, context);
    applier.writeThrough(awaited.position(), context);
    applier.send(new MergeMessage.Committed(awaited.position().index(), merged, source.region()));
  }
}
