package dev.cairn.server.ready;

import static dev.cairn.net.ready.ReadinessLevel.ADVISORY;
import static dev.cairn.net.ready.ReadinessLevel.BASIC;
import static dev.cairn.net.ready.ReadinessLevel.FULL;
import static dev.cairn.net.ready.Subsystem.RAFT;
import static dev.cairn.net.ready.Subsystem.RESOURCES;
import static dev.cairn.net.ready.Subsystem.SCHEDULING;
import static dev.cairn.net.ready.Subsystem.STORAGE;
import static dev.cairn.net.ready.Subsystem.VERSIONS;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.CheckResult;
import dev.cairn.net.ready.MachineChecks;
import dev.cairn.net.ready.NamedCheck;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.ThreadsCheck;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.pd.PdHeartbeatStatus;
import dev.cairn.server.pd.StoreFormat;
import dev.cairn.store.Store;
import dev.cairn.store.region.EngineProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The readiness checks of a store, which docs/reference/readiness.md describes.
public final class StoreChecks {
  /// Three missed heartbeats at TiKV's interval of ten seconds.
  private static final Duration PD_SILENCE_MAX = Duration.ofSeconds(30);

  private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;
  private static final Duration SLOW_CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final int REGIONS_SHOWN_MAX = 5;
  private static final Pattern MAJOR = Pattern.compile("v?(\\d{1,4})\\.");

  /// Shorter than a check's timeout, so that the result names the disk and not just a hung check.
  private static final Duration DISK_TIMEOUT = Duration.ofSeconds(4);

  private final Dependencies dependencies;
  private final PeerCatchUpCheck catchUpCheck;

  /// What the checks inspect.
  ///
  /// @param store supplies null while the store is starting
  /// @param stopReason supplies why the store no longer serves; empty while it does
  /// @param engine supplies the engine probe; called only after the start
  /// @param version the version that this store reports
  public record Dependencies(
      Supplier<@Nullable Store> store,
      Supplier<String> stopReason,
      Supplier<EngineProbe> engine,
      PdClient pd,
      PdHeartbeatStatus heartbeatStatus,
      WatchedLoops threads,
      Clock clock,
      String version,
      StoreFormat format,
      OwnCertificate certificate,
      WarmUp warmUp) {}

  private StoreChecks(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.catchUpCheck = new PeerCatchUpCheck(dependencies.clock());
  }

  public static List<ReadyCheck> of(Dependencies dependencies) {
    var checks = new StoreChecks(dependencies);
    var all = new ArrayList<>(MachineChecks.all());
    all.add(ThreadsCheck.of(dependencies.threads));
    all.addAll(CertificateChecks.of(dependencies.certificate, FULL, dependencies.clock));
    all.addAll(checks.storeChecks());
    all.add(dependencies.warmUp.check());
    all.addAll(HealthChecks.of(dependencies.store));
    return all;
  }

  private List<ReadyCheck> storeChecks() {
    return List.of(
        new NamedCheck("storage-engine", STORAGE, BASIC, this::engine),
        new NamedCheck("raft-log", STORAGE, BASIC, this::raftLog),
        new NamedCheck("connected-to-pd", SCHEDULING, BASIC, this::pd).aboutStarting(),
        new NamedCheck("raft-peers-caught-up", RAFT, BASIC, whenStarted(this::caughtUp))
            .aboutStarting(),
        new NamedCheck("compaction", STORAGE, FULL, whenStarted(StoreChecks::compaction)),
        new NamedCheck("raft-leaders", RAFT, FULL, whenStarted(StoreChecks::leaders)),
        new NamedCheck("raft-apply", RAFT, FULL, whenStarted(StoreChecks::apply)),
        new NamedCheck("pd", SCHEDULING, FULL, this::pd),
        new NamedCheck("clock", SCHEDULING, ADVISORY, this::clock).every(SLOW_CHECK_INTERVAL),
        new NamedCheck("disk-space", RESOURCES, FULL, whenStarted(StoreChecks::disk)),
        new NamedCheck("versions", VERSIONS, FULL, this::versions).every(SLOW_CHECK_INTERVAL));
  }

  private Supplier<CheckResult> whenStarted(Function<Store, CheckResult> check) {
    return () -> {
      var store = dependencies.store.get();
      return store == null ? CheckResult.notReady("the store is starting") : check.apply(store);
    };
  }

  private CheckResult engine() {
    var stopReason = dependencies.stopReason.get();
    if (!stopReason.isEmpty()) {
      return CheckResult.notReady(stopReason);
    }
    if (dependencies.store.get() == null) {
      return CheckResult.notReady("the store is starting");
    }
    dependencies.engine.get().run();
    return CheckResult.READY;
  }

  private CheckResult raftLog() {
    var store = dependencies.store.get();
    return CheckResult.unless(
        store == null || store.awaitLog(DISK_TIMEOUT)
            ? ""
            : "the Raft log disk has not responded for %d s; writes are blocked"
                .formatted(DISK_TIMEOUT.toSeconds()),
        Map.of());
  }

  private CheckResult caughtUp(Store store) {
    return catchUpCheck.check(store.condition());
  }

  private static CheckResult compaction(Store store) {
    return CheckResult.unless(store.throttleReason(), Map.of());
  }

  private static CheckResult leaders(Store store) {
    var state = store.condition();
    return regions("have no known leader", state.leaderless(), state.regions());
  }

  private static CheckResult apply(Store store) {
    var state = store.condition();
    return regions("lag in applying committed entries", state.applyLagging(), state.regions());
  }

  private static CheckResult regions(String problem, List<Long> affected, int total) {
    var shown =
        affected.stream()
            .limit(REGIONS_SHOWN_MAX)
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    return CheckResult.unless(
        affected.isEmpty()
            ? ""
            : "%d of %d Regions %s, such as %s".formatted(affected.size(), total, problem, shown),
        Map.of("regions", total, "late", affected.size()));
  }

  private static CheckResult disk(Store store) {
    var usage = store.diskUsage();
    return CheckResult.unless(
        switch (usage) {
          case NORMAL -> "";
          case ALMOST_FULL -> "the disk is almost full: writes that add data are rejected";
          case ALREADY_FULL -> "the disk is full: all writes are rejected";
        },
        Map.of("usage", usage.name()));
  }

  private CheckResult pd() {
    var age = dependencies.heartbeatStatus.age();
    if (age.isEmpty()) {
      var failure = dependencies.pd.lastFailure();
      return CheckResult.notReady(
          "PD has not accepted a heartbeat from this store yet"
              + failure.map(reason -> "; waiting for PD: " + reason).orElse(""));
    }
    long seconds = age.get().toSeconds();
    return CheckResult.unless(
        age.get().compareTo(PD_SILENCE_MAX) < 0
            ? ""
            : "PD has accepted no heartbeat for " + seconds + " s",
        Map.of("last_heartbeat_seconds", seconds));
  }

  private CheckResult clock() {
    long before = dependencies.clock.wallMillis();
    long pdMillis = Timestamps.physicalMillis(PdClient.await(dependencies.pd.timestamp()));
    long after = dependencies.clock.wallMillis();
    // TSO may be ahead of PD's clock by up to the window that PD has reserved.
    long skew = Math.max(0, Math.max(before - pdMillis, pdMillis - after));
    return CheckResult.unless(
        skew <= CLOCK_SKEW_MILLIS_MAX
            ? ""
            : "the clock differs from PD's by %d ms; synchronise both, and see PD's own clock check"
                .formatted(skew),
        Map.of("skew_ms", skew));
  }

  /// Compares versions across the cluster, because clients choose features by version.
  private CheckResult versions() {
    var versions = new TreeMap<String, Object>();
    for (var member : PdClient.await(dependencies.pd.members()).getMembersList()) {
      versions.put("pd " + member.getName(), member.getBinaryVersion());
    }
    for (var store : PdClient.await(dependencies.pd.stores(false))) {
      versions.put("store " + store.getId(), store.getVersion());
    }
    var incompatible =
        versions.entrySet().stream()
            .filter(entry -> isIncompatible(String.valueOf(entry.getValue())))
            .map(entry -> entry.getKey() + " is " + entry.getValue())
            .collect(Collectors.joining(", "));
    // Shown but not judged: a rolling upgrade waits for readiness while levels differ.
    var report = dependencies.format.report();
    versions.put("format_level_supported", report.supported().number());
    versions.put("format_level_marked", report.marked().number());
    versions.put("format_level_active", dependencies.format.active().number());
    return CheckResult.unless(
        incompatible.isEmpty()
            ? ""
            : "this store is " + dependencies.version + ", but " + incompatible,
        versions);
  }

  /// Adjacent major versions are allowed, because a rolling upgrade mixes them.
  private boolean isIncompatible(String version) {
    return major(version).isPresent()
        && Math.abs(major(version).getAsInt() - major(dependencies.version).orElseThrow()) > 1;
  }

  private static OptionalInt major(String version) {
    var found = MAJOR.matcher(version);
    return found.lookingAt()
        ? OptionalInt.of(Integer.parseInt(found.group(1)))
        : OptionalInt.empty();
  }
}
