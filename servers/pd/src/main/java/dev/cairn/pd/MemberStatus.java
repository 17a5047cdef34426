package dev.cairn.pd;

import dev.cairn.base.env.Loops;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.debug.DiagnosticsService;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.TlsRoute;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.api.grpc.LocalStatusRoutes;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.metadata.raft.MetaReplica;
import dev.cairn.pd.monitoring.metrics.FaultToleranceMetrics;
import dev.cairn.pd.monitoring.metrics.MemberMetrics;
import dev.cairn.pd.monitoring.metrics.PdMetrics;
import dev.cairn.pd.monitoring.metrics.TsoMetrics;
import dev.cairn.pd.monitoring.ready.PdReadinessChecks;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.pd.service.tso.TsoClock;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a member reports about itself in every role: its readiness, liveness and metrics.
///
/// @param failure completes exceptionally on a fatal error
record MemberStatus(
    MemberContext member, MetaReplica replica, WarmUp warmUp, CompletableFuture<Void> failure) {
  private static final Logger log = LoggerFactory.getLogger(MemberStatus.class);

  List<ReadyCheck> checks(WatchedLoops threads) {
    var term = member.currentTerm();
    return PdReadinessChecks.of(
        new PdReadinessChecks.Dependencies(
            this::failureCause,
            replica::leader,
            replica::lag,
            () -> knowsRegions(term.find(PlacementDriver.class).get()),
            term.find(TsoClock.class),
            threads,
            certificateChecks(),
            warmUp));
  }

  /// Registers the metrics of PD's core, and returns the routes that serve the status.
  LocalStatusRoutes routes(Readiness readiness, Loops loops, Loops.Pool slowQueryPool) {
    var metrics = member.metrics();
    var term = member.currentTerm();
    var tls = member.tls().tls();
    MemberMetrics.register(metrics, replica.metrics());
    RuntimeMetrics.register(metrics);
    ReadyMetrics.register(metrics, readiness);
    CertificateChecks.registerMetric(metrics, tls);
    TsoMetrics.register(metrics, term.find(TsoAllocator.class));
    PdMetrics.register(metrics, term.find(PlacementDriver.class));
    FaultToleranceMetrics.register(metrics, term.find(FaultToleranceMonitor.class));
    var cheapRoutes = new ArrayList<>(ReadyRoutes.of(readiness));
    cheapRoutes.add(TlsRoute.of("/pd/api/v1", tls));
    cheapRoutes.add(StatusRoutes.live(() -> livenessProblems(failureCause())));
    var slowRoutes = new ArrayList<>(DebugRoutes.all());
    slowRoutes.add(StatusRoutes.metrics(metrics));
    var diagnostics = new DiagnosticsService(loops, member.config().dataDir());
    var dependencies = new LocalStatusRoutes.Dependencies(slowQueryPool, loops, tls, diagnostics);
    return new LocalStatusRoutes(cheapRoutes, slowRoutes, _ -> {}, dependencies)
        .withFastRoute(
            PdReadinessChecks.upstreamRoute(
                () -> !failure.isDone() && warmUp.isFinished(), replica::leader, replica::lag));
  }

  private @Nullable Throwable failureCause() {
    return failure.isCompletedExceptionally() ? failure.exceptionNow() : null;
  }

  /// Only logs a problem, because a single member can serve without connecting to anyone.
  private List<ReadyCheck> certificateChecks() {
    var own =
        new OwnCertificate(member.tls().tls(), PdConfigCheck.certificateHosts(member.config()));
    if (!own.problem().isEmpty()) {
      log.atError().addKeyValue("reason", own.problem()).log("TLS connections will fail");
    }
    return CertificateChecks.of(own, ReadinessLevel.ADVISORY, member.env().clock());
  }

  /// False only on a leader that lacks heartbeats from most Regions.
  private static boolean knowsRegions(@Nullable PlacementDriver driver) {
    return driver == null || driver.isPrepared();
  }

  private static List<String> livenessProblems(@Nullable Throwable stopped) {
    return stopped == null ? List.of() : List.of("PD has stopped: " + stopped);
  }
}
