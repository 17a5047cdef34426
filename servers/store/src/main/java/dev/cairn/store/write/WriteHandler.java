package dev.cairn.store.write;

import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.ProposeResult;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.message.ApplyObserver;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.message.WriteRequest;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import dev.cairn.store.region.LocalStateStorage;

/// Handles a peer's write messages.
///
/// Thread: the peer's poller.
public final class WriteHandler {
  private final LocalPeer peer;
  private final WriteQueue queue;

  /// The index and term at which this peer last proposed to destroy a range. The entry of an
  /// earlier term may have been overwritten.
  private long destroyIndex;

  private long destroyTerm;

  public WriteHandler(LocalPeer peer, WriteQueue queue) {
    this.peer = peer;
    this.queue = queue;
  }

  public void handle(WriteMessage message) {
    switch (message) {
      case WriteMessage.Write(var request) -> onWrite(request);
      case WriteMessage.ComputeChecksum(var callback) -> onComputeChecksum(callback);
      case WriteMessage.DestroyRange(var request) -> onDestroyRange(request);
      case WriteMessage.FlashbackApplied applied -> onFlashbackApplied(applied);
    }
  }

  /// Attaches `observer` on the apply worker, so that each write is either in the snapshot that it
  /// starts from or passed to it.
  public void observe(ApplyObserver observer) {
    if (!peer.isInitialized() || !(peer.lifecycle() instanceof PeerLifecycle.Running)) {
      observer.onRejected();
      return;
    }
    var view = peer.delegate();
    ApplyTask attach =
        context -> {
          var applier = peer.applier();
          if (applier.region().epoch().version() != view.region().epoch().version()) {
            observer.onRejected();
            return;
          }
          context.writeBatch();
          long index = LocalStateStorage.applied(context.engine(), view.region().id()).index();
          observer.onLastWrite(applier.lastWriteIndex(index));
          observer.onStart(view, index, view.snapshot());
          applier.addObserver(observer);
        };
    peer.group().submitApply(context -> peer.applier().runBetweenEntries(attach, context));
  }

  private void onWrite(WriteRequest request) {
    var error = peer.checkProposal(request.version());
    if (error == null) {
      queue.add(request);
    } else {
      request.callback().accept(new WriteOutcome.Refused(error));
    }
  }

  private void onComputeChecksum(WriteListener callback) {
    var error = peer.checkProposal(peer.region().epoch().version());
    if (error == null) {
      queue.proposeAlone(LogEntryCodec.checksum(), callback);
    } else {
      callback.accept(new WriteOutcome.Refused(error));
    }
  }

  /// A request is dropped if an entry that its sender had not applied may have served it. So a
  /// repeated or delayed request does not delete what was written after the call had succeeded.
  private void onDestroyRange(GroupMessage.DestroyRange request) {
    if (peer.checkProposal(request.epoch().version()) == null
        && request.term() == peer.group().term()
        && (request.term() != destroyTerm || request.index() >= destroyIndex)
        && queue.proposeAlone(LogEntryCodec.destroyRange(request.range()), _ -> {})
            instanceof ProposeResult.Accepted(var index, _)) {
      destroyIndex = index;
      destroyTerm = request.term();
    }
  }

  /// Clients and other peers learn of the flashback state only once this peer enforces it.
  private void onFlashbackApplied(WriteMessage.FlashbackApplied applied) {
    peer.setRegion(applied.region());
    peer.publish();
    peer.resumeApply(applied.index());
    applied.callbacks().forEach(callback -> callback.accept(WriteOutcome.Applied.INSTANCE));
  }
}
