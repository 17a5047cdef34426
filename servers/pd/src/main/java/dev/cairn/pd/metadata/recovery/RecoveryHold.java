package dev.cairn.pd.metadata.recovery;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.metadata.raft.ForcedCluster;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stop of GC and replica scheduling that follows a recovery. Both destroy data according to
/// barriers and rules that may have been lost. Thread-safe.
public record RecoveryHold(MetaView meta, PlacementDriver driver, GcStateManager gc) {
  /// The id of the global GC barrier.
  public static final String BARRIER = ForcedCluster.HOLD_BARRIER;

  private static final Logger log = LoggerFactory.getLogger(RecoveryHold.class);

  static boolean isHeld(MetaView meta) {
    return meta.get(MetaKeys.SCHEDULING_HELD) != null;
  }

  /// Logs a warning while the hold lasts.
  public void remind() {
    if (isHeld(meta)) {
      log.atWarn()
          .log(
              "GC and replica repair are stopped since PD was recovered; check the settings, rules"
                  + " and GC barriers, then run `cairn pd-recover --resume`");
    }
  }

  /// Ends the hold. Throws [IllegalArgumentException] while a store with replicas is unknown.
  void release() {
    var unknown = new TreeSet<Long>();
    driver
        .scan(KeyRange.ALL, 0)
        .forEach(info -> info.region().peers().forEach(peer -> unknown.add(peer.store())));
    unknown.removeIf(id -> driver.store(id) != null || driver.isPurged(id));
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "stores %s hold replicas but have not started since the recovery: start them, or run `cairn pd-recover --from-old-member --gone-stores ID`"
              .formatted(unknown));
    }
    gc.deleteGlobalBarrier(BARRIER);
    driver.withCoordinator(scheduling -> {
      scheduling.hold().release();
      return true;
    });
    log.atInfo().log("GC and replica scheduling resumed after the recovery");
  }
}
