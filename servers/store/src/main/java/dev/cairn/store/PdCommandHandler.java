package dev.cairn.store;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.pd.LocalRecoveryPlan;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.PreAdminHook;
import dev.cairn.store.peer.RegionMap;
import java.util.function.Consumer;

/// Executes the commands that PD sends to this store.
record PdCommandHandler(
    long store,
    RegionMap regions,
    MultiRaft<PeerMessage, ApplyResult> multiRaft,
    PreAdminHook preAdminHook,
    Consumer<LocalRecoveryPlan> onRecoveryPlan,
    Consumer<Throwable> onFatal)
    implements PdGateway.CommandListener {
  @Override
  public void onCommand(RegionScheduleCommand command) {
    Runnable send = () -> multiRaft.trySend(command.region(), new PeerMessage.Schedule(command));
    switch (command) {
      case RegionScheduleCommand.TransferLeader _, RegionScheduleCommand.Merge _ ->
          preAdminHook.prepare(command.region(), send);
      // A split runs the hook later, once PD has allocated ids.
      case RegionScheduleCommand.Split _, RegionScheduleCommand.ConfChange _ -> send.run();
    }
  }

  @Override
  public void onRecoveryPlan(LocalRecoveryPlan plan) {
    onRecoveryPlan.accept(plan);
  }

  /// A drained store leads nothing. A store that was declared failed and returns from a network
  /// partition may still lead Regions, but the cluster has moved on without it.
  @Override
  public void onStoreRemoved() {
    int leaderCount = regions.leaders().size();
    if (leaderCount > 0) {
      onFatal.accept(
          new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "store %d was removed from the cluster but still leads %d Regions; it stops to avoid serving stale data"
                  .formatted(store, leaderCount)));
    }
  }

  @Override
  public void onHeartbeatsRequested() {
    regions
        .leaders()
        .forEach(
            delegate -> multiRaft.trySend(delegate.region().id(), new PeerMessage.SendHeartbeat()));
  }
}
