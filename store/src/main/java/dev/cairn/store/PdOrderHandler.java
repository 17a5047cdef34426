package dev.cairn.store;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.BeforeChange;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.report.Placement;
import dev.cairn.store.report.RegionOrder;
import dev.cairn.store.report.RescueOrder;
import java.util.function.Consumer;

/// Executes the commands that PD sends to this store.
record PdOrderHandler(
    long store,
    RegionMap regions,
    MultiRaft<PeerMessage, ApplyResult> multiRaft,
    BeforeChange beforeChange,
    Consumer<RescueOrder> onRescue,
    Consumer<Throwable> onFatal)
    implements Placement.OrderListener {
  @Override
  public void order(RegionOrder order) {
    Runnable send = () -> multiRaft.trySend(order.region(), new PeerMessage.Schedule(order));
    switch (order) {
      case RegionOrder.Transfer _, RegionOrder.Merge _ ->
          beforeChange.prepare(order.region(), send);
      // A split runs the hook later, once PD has allocated ids.
      case RegionOrder.Split _, RegionOrder.ChangeMembers _ -> send.run();
    }
  }

  @Override
  public void rescue(RescueOrder order) {
    onRescue.accept(order);
  }

  /// A drained store leads nothing. A store that was declared failed and returns from a network
  /// partition may still lead Regions, but the cluster has moved on without it.
  @Override
  public void removed() {
    int leads = regions.led().size();
    if (leads > 0) {
      onFatal.accept(
          new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "store %d was removed from the cluster but still leads %d Regions; it stops to avoid serving stale data"
                  .formatted(store, leads)));
    }
  }

  @Override
  public void reportAll() {
    regions
        .led()
        .forEach(led -> multiRaft.trySend(led.region().id(), new PeerMessage.SendHeartbeat()));
  }
}
