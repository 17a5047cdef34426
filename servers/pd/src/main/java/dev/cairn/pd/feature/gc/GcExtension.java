package dev.cairn.pd.feature.gc;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.TsoClock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Runs GC in the scopes that PD owns, serves the clients that run it themselves, and reports the
/// safe points of all scopes.
public final class GcExtension implements PdExtension {
  public GcExtension(MemberContext member) {
    var term = member.currentTerm();
    Supplier<List<GcState>> states =
        () -> {
          var gc = term.find(GcStateManager.class).get();
          return gc == null ? List.of() : gc.recentStates();
        };
    GcMetrics.register(member.metrics(), states, term.find(PlacementDriver.class));
    StandbyMetrics.register(member.metrics(), states, term.find(TsoClock.class));
  }

  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.CLIENT, "pdpb.PD/", "GetGCSafePoint", "GetGCSafePointV2", "GetGCState")
        .with(Permission.INSPECT, "pdpb.PD/", "GetAllGCSafePointV2", "GetAllKeyspacesGCStates");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var driver = core.driver();
    var parts =
        new GcWorker.Dependencies(
            core.env().clock(),
            core.env().loops(),
            core.safePoints(),
            core.probes().lockResolverClient(driver),
            () ->
                driver.withCoordinator(scheduling -> scheduling.settings().schedule().gcLifeTime()),
            core::nextTimestamp,
            core.onFailure());
    var clientWorker = new ClientGcWorker(parts);
    term.every(Duration.ofSeconds(1), clientWorker::tick);
    term.onStop(clientWorker::close);
    var advancer = new GcSafePointAdvancer(core.safePoints(), clientWorker);
    new GcHandler(core.dispatcher(), core.safePoints(), advancer).addTo(term);
    new LegacyGcHandler(core.dispatcher(), core.safePoints(), advancer).addTo(term);

    var worker = new GcWorker(parts, core.meta());
    term.every(Duration.ofSeconds(1), worker::tick);
    term.onStop(worker::close);
    term.addRoutes(new GcRoutes(core.safePoints(), driver)::register);
    term.addRoutes(new GcBarrierRoutes(core.safePoints(), core.oracle().clock())::register);
  }
}
