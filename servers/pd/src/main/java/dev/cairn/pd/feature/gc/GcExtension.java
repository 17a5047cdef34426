package dev.cairn.pd.feature.gc;

import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.gc.GcWorker;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.TsoClock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Runs GC in the scopes that PD owns, and reports the safe points of all scopes.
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
  public void startTerm(LeaderCore core, TermBuilder term) {
    var worker = new GcWorker(term.get(GcWorker.Dependencies.class), core.meta());
    term.every(Duration.ofSeconds(1), worker::tick);
    term.onStop(worker::close);
    term.addRoutes(new GcRoutes(core.gc(), core.driver())::register);
    term.addRoutes(new GcBarrierRoutes(core.gc(), core.oracle().clock())::register);
  }
}
