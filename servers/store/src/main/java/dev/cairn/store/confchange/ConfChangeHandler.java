package dev.cairn.store.confchange;

import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.LocalPeer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes a peer's conf changes and acts on their results.
///
/// Thread: the peer's poller.

public final class ConfChangeHandler {
  private static final Logger log = LoggerFactory.getLogger(ConfChangeHandler.class);

  private final LocalPeer peer;
  private final Group group;
  private final DamagedRegions damaged;
  private final UnconfirmedConfChange unconfirmed = new UnconfirmedConfChange();

  public ConfChangeHandler(LocalPeer peer, DamagedRegions damaged) {
    this.damaged = damaged;
    this.peer = peer;
    this.group = peer.group();
  }

  public void propose(RegionScheduleCommand.ConfChange command) {
    if (peer.isMergeSource()) {
      return;
    }
    var region = peer.region();
    var rejection =
        ConfChangeValidator.validate(command, region, group.status())
            .or(() -> checkDamage(command, region));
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

  /// Any other voter may hold the last intact copy of some keys. PD cannot rule that out alone: it
  /// learns of damage store by store, and again after a split or a change of its own leader.
  private Optional<String> checkDamage(RegionScheduleCommand.ConfChange command, Region region) {
    for (var change : command.changes()) {
      var target = region.peer(change.peer());
      boolean dropsVoter =
          change.kind() != ChangePeers.Kind.ADD_VOTER && target != null && !target.isLearner();
      if (dropsVoter && damaged.isDamaged(region)) {
        return Optional.of("the leader has a corrupt data file, so it removes no voter");
      }
    }
    return Optional.empty();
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
