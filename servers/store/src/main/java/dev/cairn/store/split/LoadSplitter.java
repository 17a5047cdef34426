package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Redaction.UserText;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.store.load.AutoSplitController;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.peer.RegionMap;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits the Regions led here whose read load is too high.
///
/// Thread: the store ticker.
public final class LoadSplitter {
  private static final Logger log = LoggerFactory.getLogger(LoadSplitter.class);

  private final Env env;
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final AutoSplitController watch;
  private long lastCheckNanos;

  public LoadSplitter(
      Env env,
      RegionMap regions,
      MultiRaft<PeerMessage, ApplyResult> multiRaft,
      Settings settings) {
    this.env = env;
    this.regions = regions;
    this.multiRaft = multiRaft;
    this.watch = new AutoSplitController(settings, env.random());
    this.lastCheckNanos = env.clock().monotonicNanos();
  }

  public void check() {
    long now = env.clock().monotonicNanos();
    long nanos = Math.max(1, now - lastCheckNanos);
    lastCheckNanos = now;
    for (var delegate : regions.all()) {
      if (delegate.role().isLeader()) {
        var region = delegate.region();
        switch (watch.check(region, delegate.load(), nanos)) {
          case AutoSplitController.CheckResult.NoSplit _ -> {}
          case AutoSplitController.CheckResult.SplitAt(var key) -> requestSplit(region, key);
          case AutoSplitController.CheckResult.NoSplitKey _ ->
              log.atDebug()
                  .addKeyValue("region", region.id())
                  .log("load-based split skipped: no split key would balance the load");
        }
      }
    }
    watch.endRound();
  }

  private void requestSplit(Region region, Key key) {
    log.atInfo()
        .addKeyValue("region", region.id())
        .addKeyValue("key", key)
        .log("load-based split triggered");
    var keys = RegionBounds.withGuards(List.of(key), region.range());
    var request =
        new SplitMessage.Request(
            region.epoch().version(), keys, outcome -> onSplitFinished(region.id(), outcome));
    // If the mailbox is full, a later check finds the Region hot again.
    var _ = multiRaft.trySend(region.id(), request);
  }

  private static void onSplitFinished(long region, SplitOutcome outcome) {
    if (outcome instanceof SplitOutcome.Refused(var error)) {
      log.atInfo()
          .addKeyValue("region", region)
          .addKeyValue("reason", new UserText(error.message()))
          .log("load-based split failed");
    }
  }
}
