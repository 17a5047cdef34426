package dev.cairn.store.confchange;

import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.LocalPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes a peer's conf changes and acts on their results.
///
/// Thread: the peer's poller.

public final class ConfChangeHandler {
  private static final Logger log = LoggerFactory.getLogger(ConfChangeHandler.class);

  private final LocalPeer peer;
  private final Group group;
  private final UnconfirmedConfChange unconfirmed = new UnconfirmedConfChange();

  public ConfChangeHandler(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
  }

  public void propose(RegionScheduleCommand.ConfChange command) {
    if (peer.isMergeSource()) {
      return;
    }
    var region = peer.region();
    var rejection = ConfChangeValidator.validate(command, region, group.status());
    if (rejection.isPresent()) {
      log.atInfo()
          .addKeyValue("region", region.id())
          .addKeyValue("changes", command.changes())
          .addKeyValue("reason", rejection.get())
          .log("conf change rejected");
      return;
    }
    var change = ConfChangeValidator.toCommand(command, region);
    group.proposeConfChange(change.encode(), change.toRaft());
  }

  public void onApplied(ApplyResult.ConfChanged result) {
    var change = result.change();
    group.applyConfChange(change == null ? MembershipChange.LEAVE_JOINT : change.toRaft());
    var before = peer.region();
    peer.setRegion(result.region());
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("epoch", peer.region().epoch())
        .addKeyValue("peers", peer.region().peers())
        .log("conf change applied");
    peer.publish();
    if (group.isLeader()) {
      unconfirmed.onApplied(before, peer.region(), group.self().id());
    }
  }

  public void onRejected() {
    group.rejectConfChange();
  }

  /// Whether there may be a conf change that no quorum knows of, and that must not be acted on.
  public boolean isUnconfirmed() {
    return unconfirmed.isUnconfirmed();
  }

  public void onLeaderChange() {
    unconfirmed.reset();
  }

  /// Returns true if a quorum has just learned of the last conf change, and tells the removed
  /// peers.
  public boolean tryConfirm() {
    if (!unconfirmed.isUnconfirmed() || !group.isConfChangeConfirmed()) {
      return false;
    }
    for (var removed : unconfirmed.confirm()) {
      var to = new PeerRef(removed.id(), removed.store(), removed.isLearner());
      group.send(new GroupMessage.Removed(group.id(), group.self(), to, peer.stamp()));
    }
    return true;
  }
}
