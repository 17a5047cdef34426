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
public final class Measurements {
  private static final int MEASURING_MAX = 64;

  private final Engine engine;
  private final PeerConfig config;
  private final Predicate<Runnable> elsewhere;
  private final AtomicInteger measuring = new AtomicInteger();

  /// @param elsewhere runs a task in the background, or returns false if its queue is full
  public Measurements(Engine engine, PeerConfig config, Predicate<Runnable> elsewhere) {
    this.engine = engine;
    this.config = config;
    this.elsewhere = elsewhere;
  }

  /// Checks the peer's Region in the background and sends it a [SplitMessage.Checked]. Returns
  /// false if too many checks are queued.
  ///
  /// @param wanted the minimum number of parts to split into, whatever the size
  boolean begin(LocalPeer peer, int wanted) {
    var region = peer.region();
    if (measuring.incrementAndGet() > MEASURING_MAX) {
      measuring.decrementAndGet();
      return false;
    }
    boolean taken =
        elsewhere.test(() -> {
          measuring.decrementAndGet();
          var size = RegionSize.measure(engine, region.range());
          int parts = Math.max(wanted, config.split().get().parts(size));
          var cuts = parts > 1 ? RegionSize.cuts(engine, region.range(), parts) : List.<Key>of();
          var buckets = RegionSize.buckets(engine, region.range(), size, config.bucketBytes());
          peer.send(new SplitMessage.Checked(region.epoch().version(), size, cuts, buckets));
        });
    if (!taken) {
      measuring.decrementAndGet();
    }
    return taken;
  }
}
