package dev.cairn.store.ingest;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.maintenance.RaftLogCompactor;
import dev.cairn.store.message.IngestMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.write.WriteQueue;
import org.jspecify.annotations.Nullable;

/// Lets an ingest entry into a peer's log only together with its files.
///
/// Thread: the peer's poller.
public final class IngestHandler {
  private final LocalPeer peer;
  private final IngestFiles files;
  private final WriteQueue queue;
  private final RaftLogCompactor compactor;

  /// The last append that lacked files. Raft would repeat it only after the next heartbeat.
  private GroupMessage.@Nullable OfRaft waiting;

  public IngestHandler(
      LocalPeer peer, IngestFiles files, WriteQueue queue, RaftLogCompactor compactor) {
    this.peer = peer;
    this.files = files;
    this.queue = queue;
    this.compactor = compactor;
  }

  public void handle(IngestMessage message) {
    switch (message) {
      case IngestMessage.Propose(var command, long readTerm, var callback) ->
          propose(command, readTerm, callback);
      case IngestMessage.FilesLost(long index) -> compactor.truncateThrough(index);
      case IngestMessage.FilesArrived _ -> redeliver();
      case IngestMessage.Applied applied -> onApplied(applied);
    }
  }

  private void propose(IngestCommand command, long readTerm, WriteListener callback) {
    var group = peer.group();
    queue.propose();
    var error = peer.checkProposal(command.version());
    if (error == null && readTerm != 0 && readTerm != group.term()) {
      error = new RegionError.StaleCommand();
    }
    var position = new ApplyState(group.lastIndex() + 1, group.term());
    if (error == null && !files.pin(group.id(), command, position)) {
      error = IngestAdmission.busy("the files of an ingest expired before it was proposed");
    }
    if (error != null) {
      callback.accept(new WriteOutcome.Refused(error));
    } else if (!(queue.proposeAlone(LogEntryCodec.ingest(command), callback)
        instanceof ProposeResult.Accepted)) {
      files.pin(group.id(), command, ApplyState.NONE);
    }
  }

  /// Whether Raft may see the message. An append waits for its missing files, which are requested.
  public boolean admits(GroupMessage message) {
    if (!(message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append)) {
      return true;
    }
    boolean hasAllFiles = true;
    for (var entry : append.entries()) {
      hasAllFiles &= pinOrRequest(entry, message.from());
    }
    // Raft rejects an append that leaves a gap. Its files were requested ahead of its repetition.
    if (hasAllFiles || append.prevIndex() > peer.group().lastIndex()) {
      return true;
    }
    waiting = raft;
    return false;
  }

  /// Returns false if the entry needs files that are not here.
  private boolean pinOrRequest(Entry entry, PeerRef sender) {
    var group = peer.group();
    var command = LogEntryCodec.ingestOf(entry);
    if (command == null
        || entry.index() <= group.applied()
        || files.pin(group.id(), command, RegionApplier.position(entry))) {
      return true;
    }
    group.send(
        new GroupMessage.EntryFiles(
            group.id(), group.self(), sender, peer.stamp(), entry.index(), entry.data()));
    return false;
  }

  /// To Raft it is a message that the network has delayed.
  private void redeliver() {
    var append = waiting;
    waiting = null;
    if (append != null) {
      peer.services().multiRaft().deliver(append);
    }
  }

  private void onApplied(IngestMessage.Applied applied) {
    peer.resumeApply(applied.index());
    peer.send(new SplitMessage.SizeChanged());
    applied.callbacks().forEach(callback -> callback.accept(WriteOutcome.Applied.INSTANCE));
  }
}
