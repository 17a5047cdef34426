package dev.cairn.store.merge;

import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.ProposeResult;
import dev.cairn.store.command.CommitMerge;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.lifecycle.ApplyBarrier;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.region.LocalPeerState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The target's side of a merge: its leader proposes the commit, and each peer that reaches that
/// entry waits for the source's peer on its store.
///
/// Thread: the peer's poller.

public final class MergeTarget implements ApplyBarrier {
  private static final Logger log = LoggerFactory.getLogger(MergeTarget.class);

  private final LocalPeer peer;
  private final Group group;
  private long proposedIndex;
  private long proposedTerm;
  private MergeMessage.@Nullable AwaitSource awaited;

  public MergeTarget(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
  }

  /// The source repeats this request on every tick.
  void proposeCommit(CommitMerge commit) {
    if (peer.isStopped() || !group.isLeader() || peer.isMergeSource()) {
      return;
    }
    boolean inFlight = proposedTerm == group.term() && proposedIndex > group.applied();
    if (inFlight || !commit.epoch().equals(peer.region().epoch())) {
      return;
    }
    if (group.propose(LogEntryCodec.commitMerge(commit))
        instanceof ProposeResult.Accepted(var index, var term)) {
      proposedIndex = index;
      proposedTerm = term;
      log.atInfo()
          .addKeyValue("region", group.id())
          .addKeyValue("source", commit.source().id())
          .addKeyValue("tail", commit.tail().size())
          .log("commit merge proposed");
    }
  }

  void awaitSource(MergeMessage.AwaitSource message) {
    awaited = message;
    notifySource();
  }

  /// Asks the awaited source to catch up. Repeated, since its peer may not be able to yet.
  void notifySource() {
    if (awaited != null) {
      var commit = awaited.commit();
      peer.services()
          .multiRaft()
          .send(commit.source().id(), new MergeMessage.CatchUpLogs(commit, group.id()));
    }
  }

  void onSourceStopped(LocalPeerState source) {
    var pending = awaited;
    if (pending != null && pending.commit().source().id() == source.region().id()) {
      awaited = null;
      group.submitApply(
          context -> MergeApplier.finishCommit(peer.applier(), pending, source, context));
    }
  }

  @Override
  public boolean isWaiting() {
    return awaited != null;
  }

  @Override
  public void cancel() {
    awaited = null;
  }
}
