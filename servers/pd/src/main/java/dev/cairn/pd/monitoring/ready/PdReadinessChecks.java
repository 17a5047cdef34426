package dev.cairn.pd.monitoring.ready;

import static dev.cairn.net.ready.ReadinessLevel.ADVISORY;
import static dev.cairn.net.ready.ReadinessLevel.BASIC;
import static dev.cairn.net.ready.ReadinessLevel.FULL;
import static dev.cairn.net.ready.Subsystem.RAFT;
import static dev.cairn.net.ready.Subsystem.SCHEDULING;
import static dev.cairn.net.ready.Subsystem.STORAGE;

import dev.cairn.base.env.WatchedLoops;
import dev.cairn.net.ready.CheckResult;
import dev.cairn.net.ready.MachineChecks;
import dev.cairn.net.ready.NamedCheck;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.ThreadsCheck;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.service.tso.TsoClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The readiness checks of a PD member, which docs/reference/readiness.md describes.
public final class PdReadinessChecks {
  /// A smaller lag is normal.
  private static final int LAG_ENTRIES_MAX = 128;

  private static final Pattern VERBOSE = Pattern.compile("(^|&)verbose(=|&|$)");

  private PdReadinessChecks() {}

  /// The state that the checks read.
  ///
  /// @param stopped the fatal failure, or null
  /// @param leader the leader's id, 0 if unknown
  /// @param lag how many entries this member has yet to apply
  /// @param knowsRegions false if this member is the leader and lacks heartbeats from most Regions
  /// @param tsoClock null unless this member is the leader
  public record Dependencies(
      Supplier<@Nullable Throwable> stopped,
      LongSupplier leader,
      LongSupplier lag,
      BooleanSupplier knowsRegions,
      Supplier<@Nullable TsoClock> tsoClock,
      WatchedLoops threads,
      List<ReadyCheck> certificates,
      WarmUp warmUp) {}

  public static List<ReadyCheck> of(Dependencies dependencies) {
    var checks = new ArrayList<>(MachineChecks.all());
    checks.add(
        new NamedCheck("service", STORAGE, BASIC, () -> service(dependencies.stopped.get())));
    checks.add(
        new NamedCheck(
            "leader",
            RAFT,
            BASIC,
            () -> readyIf(dependencies.leader.getAsLong() != 0, "no known PD leader")));
    checks.add(
        new NamedCheck(
            "caught-up",
            RAFT,
            FULL,
            () ->
                readyIf(
                    dependencies.lag.getAsLong() < LAG_ENTRIES_MAX,
                    "this member is still catching up with the PD leader")));
    checks.add(
        new NamedCheck(
            "regions",
            SCHEDULING,
            FULL,
            () ->
                readyIf(
                    dependencies.knowsRegions.getAsBoolean(),
                    "the new PD leader is still waiting for heartbeats from most Regions")));
    checks.add(
        new NamedCheck("clock", SCHEDULING, ADVISORY, () -> clock(dependencies.tsoClock.get())));
    checks.add(ThreadsCheck.of(dependencies.threads));
    checks.addAll(dependencies.certificates);
    checks.add(dependencies.warmUp.check());
    return checks;
  }

  /// Upstream's `/pd/api/v2/ready`, which TiUP and TiDB Operator ask of each member: 200 if it
  /// knows a leader and has caught up with it, otherwise 500. It does not wait for the stores'
  /// heartbeats, because on Kubernetes the stores reach only members that are ready.
  ///
  /// @param isAvailable false during the warm-up and after a fatal failure
  public static StatusRoute upstreamRoute(
      BooleanSupplier isAvailable, LongSupplier leader, LongSupplier lag) {
    return new StatusRoute(
        "/pd/api/v2/ready",
        query -> {
          boolean isReady =
              isAvailable.getAsBoolean()
                  && leader.getAsLong() != 0
                  && lag.getAsLong() < LAG_ENTRIES_MAX;
          var body = VERBOSE.matcher(query).find() ? "{\"region_loaded\": " + isReady + "}\n" : "";
          return new StatusReply(isReady ? 200 : 500, "application/json", body);
        });
  }

  private static CheckResult service(@Nullable Throwable stopped) {
    return readyIf(stopped == null, "PD has stopped: " + stopped);
  }

  private static CheckResult clock(@Nullable TsoClock clock) {
    if (clock == null) {
      return CheckResult.READY;
    }
    var skew = clock.skew();
    return CheckResult.unless(
        skew.compareTo(TsoClock.SKEW_MAX) <= 0
            ? ""
            : "the wall clock is %d s behind the timestamps, which advance with elapsed time; check the clocks of all PD members"
                .formatted(skew.toSeconds()),
        Map.of("skew_ms", skew.toMillis()));
  }

  private static CheckResult readyIf(boolean isReady, String reason) {
    return isReady ? CheckResult.READY : CheckResult.notReady(reason);
  }
}
