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

/// Carries out PD's orders to this store.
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
      // A split comes to that once PD has given ids.
      case RegionOrder.Split _, RegionOrder.ChangeMembers _ -> send.run();
    }
  }

  @Override
  public void rescue(RescueOrder order) {
    onRescue.accept(order);
  }

  /// One that was emptied leads nothing. One that was given up for lost and comes back from behind
  /// a broken network does, but others have gone on without it.
  @Override
  public void removed() {
    int leads = regions.led().size();
    if (leads > 0) {
      onFatal.accept(
          new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "store %d was removed from the cluster, but still leads %d Regions: what it would serve is out of date"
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
