package dev.cairn.server.ready;

import dev.cairn.net.ready.CheckResult;
import dev.cairn.net.ready.NamedCheck;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.Subsystem;
import dev.cairn.store.Store;
import dev.cairn.store.health.DiskState;
import dev.cairn.store.health.StoreHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The readiness checks of disk health and replication mode. They only read what the store has
/// already measured, so a hung disk cannot delay them.
final class HealthChecks {
  private static final int REGIONS_SHOWN_MAX = 5;

  private HealthChecks() {}

  /// @param store null while the store is starting, which other checks report
  static List<ReadyCheck> of(Supplier<@Nullable Store> store) {
    return List.of(
        new NamedCheck(
            "disk-responsive",
            Subsystem.STORAGE,
            ReadinessLevel.BASIC,
            whenStarted(store, running -> disks(running.health(), DiskState::hung))),
        new NamedCheck(
            "disk-latency",
            Subsystem.STORAGE,
            ReadinessLevel.FULL,
            whenStarted(
                store,
                running -> disks(running.health(), disk -> disk.score() >= DiskState.SLOW_SCORE))),
        new NamedCheck(
            "data-files",
            Subsystem.STORAGE,
            ReadinessLevel.FULL,
            whenStarted(store, HealthChecks::dataFiles)),
        new NamedCheck(
            "semi-sync",
            Subsystem.RAFT,
            ReadinessLevel.FULL,
            whenStarted(store, HealthChecks::semiSync)));
  }

  private static Supplier<CheckResult> whenStarted(
      Supplier<@Nullable Store> started, Function<Store, CheckResult> check) {
    return () -> {
      var store = started.get();
      return store == null ? CheckResult.READY : check.apply(store);
    };
  }

  private static CheckResult disks(StoreHealth health, Predicate<DiskState> fails) {
    var log = health.logDisk();
    var data = health.dataDisk();
    var problems = new ArrayList<String>();
    if (fails.test(log)) {
      problems.add("the Raft log disk " + describe(log));
    }
    if (fails.test(data)) {
      problems.add("the data disk " + describe(data));
    }
    return CheckResult.unless(
        String.join("; ", problems),
        Map.of("log_slow_score", log.score(), "data_slow_score", data.score()));
  }

  private static String describe(DiskState disk) {
    return disk.hung()
        ? "is hung: an operation has been blocked for %d ms".formatted(disk.degradedMillis())
        : "is slow: score %d, latency %d ms".formatted(disk.score(), disk.latencyMillis());
  }

  private static CheckResult dataFiles(Store store) {
    int files = store.corruption().fileCount();
    var regions = store.corruption().ids();
    var shown = regions.subList(0, Math.min(REGIONS_SHOWN_MAX, regions.size()));
    return CheckResult.unless(
        files == 0
            ? ""
            : "%d data files are corrupt; %d Regions still use them, such as %s"
                .formatted(files, regions.size(), shown),
        Map.of("corrupt_files", files, "damaged_regions", regions.size()));
  }

  private static CheckResult semiSync(Store store) {
    var regions = store.semiSync().fallbackRegions();
    var shown = regions.subList(0, Math.min(REGIONS_SHOWN_MAX, regions.size()));
    return CheckResult.unless(
        regions.isEmpty()
            ? ""
            : "%d Regions commit with a plain majority because no second zone acknowledges in time, such as %s"
                .formatted(regions.size(), shown),
        Map.of("enabled", store.semiSync().isEnabled(), "fallback_regions", regions.size()));
  }
}
