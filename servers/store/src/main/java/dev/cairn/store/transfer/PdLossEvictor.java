package dev.cairn.store.transfer;

import dev.cairn.multiraft.transport.StoreStatus.PdConnection;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.peer.PeerServices;

/// Moves leaders off this store while it is cut off from PD and other stores are not. Without PD a
/// leader cannot split or report its Region, advance its resolved ts or log backup checkpoint, or
/// collect garbage.
///
/// Thread: the health loop.
public final class PdLossEvictor {
  /// An attempt that fails blocks the Region's writes for an election timeout.
  private static final int SAMPLES_PER_ATTEMPT = 50;

  private final PeerServices services;
  private long samples;

  public PdLossEvictor(PeerServices services) {
    this.services = services;
  }

  /// Called after each health sample.
  public void onSample() {
    var health = services.health();
    if (health.pdConnection() != PdConnection.LOST) {
      samples = 0;
    } else if (samples++ % SAMPLES_PER_ATTEMPT == 0) {
      for (var delegate : services.regions().leaders()) {
        if (delegate.region().peers().stream().anyMatch(health::isTargetAfterPdLoss)) {
          evict(delegate.region().id());
        }
      }
    }
  }

  private void evict(long region) {
    services
        .preAdminHook()
        .prepare(region, () -> services.multiRaft().trySend(region, new TransferMessage.PdLost()));
  }
}
