package dev.cairn.store.confchange;

import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.peer.RegionApplier;

/// Applies conf change entries.
///
/// Thread: any apply worker.

public final class ConfChangeApplier {
  private ConfChangeApplier() {}

  public static void apply(RegionApplier applier, Entry entry, ApplyContext context) {
    var change = ChangePeers.decode(entry.data());
    var region = applier.region();
    if (applier.state().merge() != null || (change != null && change.validate(region) != null)) {
      applier.report(entry, new ApplyResult.ConfChangeRejected(), context);
      return;
    }
    var changed = change == null ? ChangePeers.leaveJoint(region) : change.apply(region);
    applier.stageState(applier.state().toNormal(changed), context);
    applier.report(entry, new ApplyResult.ConfChanged(change, applier.region()), context);
  }
}
