package dev.cairn.store.split;

import dev.cairn.raft.log.Entry;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerConfig;
import java.util.List;

/// Schedules the split checks of a leader, which estimate its Region's size and choose split keys.
///
/// Thread: the peer's poller.

public final class SplitChecker {
  private static final int WHOLE = 1;
  private static final int HALVES = 2;

  private final LocalPeer peer;
  private final PeerConfig config;
  private final Measurements worker;
  private final SizeWatch trigger;
  private long ticks;

  public SplitChecker(LocalPeer peer, Measurements worker) {
    this.peer = peer;
    this.config = peer.services().config();
    this.worker = worker;
    this.trigger = new SizeWatch(config.split(), peer.services().clock());
  }

  public void onCommitted(List<Entry> entries) {
    trigger.wrote(entries);
  }

  /// Marks the size as unknown, because the range or its data has changed.
  public void invalidate() {
    trigger.forget();
  }

  public boolean isSizeKnown() {
    return trigger.isKnown();
  }

  /// Checks periodically. The Region id staggers the checks of different Regions.
  public void tick() {
    ticks++;
    if ((ticks + peer.group().id()) % config.ticks(config.split().get().interval()) == 0) {
      checkIfDue();
    }
  }

  public void checkIfDue() {
    if (trigger.begin() && !worker.begin(peer, WHOLE)) {
      trigger.failed();
    }
  }

  /// Looks for the middle key, whatever the size. If the worker is busy, PD repeats its command.
  void checkForHalves() {
    var _ = worker.begin(peer, HALVES);
  }

  void onChecked() {
    trigger.measured();
  }

  /// The result could not be used, so the check is repeated.
  void onFailed() {
    trigger.failed();
  }
}
