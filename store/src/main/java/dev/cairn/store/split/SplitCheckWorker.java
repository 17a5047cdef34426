package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Engine;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.region.RegionSize;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Runs split checks in the background, with a limit on how many are queued. Thread-safe.
public final class SplitCheckWorker {
  private static final int QUEUED_MAX = 64;

  private final Engine engine;
  private final PeerConfig config;
  private final Predicate<Runnable> background;
  private final AtomicInteger queued = new AtomicInteger();

  /// @param background runs a task in the background, or returns false if its queue is full
  public SplitCheckWorker(Engine engine, PeerConfig config, Predicate<Runnable> background) {
    this.engine = engine;
    this.config = config;
    this.background = background;
  }

  /// Checks the peer's Region in the background and sends it a [SplitMessage.Checked]. Returns
  /// false if too many checks are queued.
  ///
  /// @param minParts the minimum number of parts to split into, whatever the size
  boolean trySubmit(LocalPeer peer, int minParts) {
    var region = peer.region();
    if (queued.incrementAndGet() > QUEUED_MAX) {
      queued.decrementAndGet();
      return false;
    }
    boolean accepted =
        background.test(() -> {
          queued.decrementAndGet();
          var size = RegionSize.measure(engine, region.range());
          int parts = Math.max(minParts, config.split().get().parts(size));
          var splitKeys =
              parts > 1 ? RegionSize.splitKeys(engine, region.range(), parts) : List.<Key>of();
          var buckets = RegionSize.buckets(engine, region.range(), size, config.bucketBytes());
          peer.send(new SplitMessage.Checked(region.epoch().version(), size, splitKeys, buckets));
        });
    if (!accepted) {
      queued.decrementAndGet();
    }
    return accepted;
  }
}
