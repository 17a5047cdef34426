package dev.cairn.store.split;

import dev.cairn.raft.log.Entry;
import dev.cairn.store.peer.LocalPeer;
import java.util.List;

/// Schedules the split checks of a leader, which estimate its Region's size and choose split keys.
///
/// Thread: the peer's poller.
public final class SplitChecker {
  private static final int WHOLE = 1;
  private static final int HALVES = 2;

  private final LocalPeer peer;

  private final SplitCheckWorker worker;
  private final SplitCheckTrigger trigger;
  private final RegionMeasurer measurer;
  private long ticks;

  public SplitChecker(LocalPeer peer, SplitCheckWorker worker) {
    this.peer = peer;

    this.worker = worker;
    this.measurer = new RegionMeasurer(peer.group().id());
    this.trigger = new SplitCheckTrigger(peer.services().settings(), peer.services().clock());
  }

  public void onCommitted(List<Entry> entries) {
    trigger.onCommitted(entries);
    for (var entry : entries) {
      // A new leader's entry is empty.
      if (entry.data().length > 0) {
        measurer.onChange();
        return;
      }
    }
  }

  /// Marks the size as unknown, because the range or its data has changed.
  public void invalidate() {
    trigger.invalidate();
    measurer.onChange();
  }

  public boolean isSizeKnown() {
    return trigger.isSizeKnown();
  }

  /// Checks periodically. The Region id staggers the checks of different Regions.
  public void tick() {
    ticks++;
    var config = peer.services().raftstore();
    if ((ticks + peer.group().id()) % config.ticks(config.splitRegionCheckTickInterval()) == 0) {
      checkIfDue();
    }
  }

  public void checkIfDue() {
    if (trigger.tryBegin() && !worker.trySubmit(peer, measurer, WHOLE)) {
      trigger.onFailed();
    }
  }

  /// Looks for the middle key, whatever the size. If the worker is busy, PD repeats its command.
  void checkForHalves() {
    var _ = worker.trySubmit(peer, measurer, HALVES);
  }

  void onChecked() {
    trigger.onChecked();
  }

  /// The result could not be used, so the check is repeated.
  void onFailed() {
    trigger.onFailed();
  }
}
