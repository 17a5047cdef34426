package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Env;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.store.load.LoadLimits;
import dev.cairn.store.load.LoadWatch;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.peer.RegionMap;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits the Regions led here whose read load is too high.
///
/// Thread: the store ticker.
public final class LoadSplits {
  private static final Logger logger = LoggerFactory.getLogger(LoadSplits.class);

  private final Env env;
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final LoadWatch watch;
  private long lookedNanos;

  public LoadSplits(
      Env env,
      RegionMap regions,
      MultiRaft<PeerMessage, ApplyResult> multiRaft,
      Supplier<LoadLimits> limits) {
    this.env = env;
    this.regions = regions;
    this.multiRaft = multiRaft;
    this.watch = new LoadWatch(limits, env.dice());
    this.lookedNanos = env.clock().monotonicNanos();
  }

  public void look() {
    long now = env.clock().monotonicNanos();
    long nanos = Math.max(1, now - lookedNanos);
    lookedNanos = now;
    for (var serving : regions.all()) {
      if (serving.standing().leads()) {
        var region = serving.region();
        switch (watch.look(region, serving.load(), nanos)) {
          case LoadWatch.Finding.Fine _ -> {}
          case LoadWatch.Finding.Divide(var key) -> divide(region, key);
          case LoadWatch.Finding.Indivisible _ ->
              logger
                  .atDebug()
                  .addKeyValue("region", region.id())
                  .log("load-based split skipped: no split key would balance the load");
        }
      }
    }
    watch.endRound();
  }

  private void divide(Region region, Key key) {
    logger
        .atInfo()
        .addKeyValue("region", region.id())
        .addKeyValue("key", key)
        .log("load-based split triggered");
    var keys = RegionBounds.withGuards(List.of(key), region.range());
    var wish =
        new SplitMessage.Request(
            region.epoch().version(), keys, outcome -> ended(region.id(), outcome));
    // If the mailbox is full, a later check finds the Region hot again.
    var _ = multiRaft.trySend(region.id(), wish);
  }

  private static void ended(long region, SplitOutcome outcome) {
    if (outcome instanceof SplitOutcome.Refused(var error)) {
      logger
          .atInfo()
          .addKeyValue("region", region)
          .addKeyValue("reason", error.message())
          .log("load-based split failed");
    }
  }
}
