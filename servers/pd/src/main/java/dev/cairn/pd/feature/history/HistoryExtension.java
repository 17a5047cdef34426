package dev.cairn.pd.feature.history;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import java.time.Duration;

/// Records the breaks in history, among them those of an unsafe recovery.
public final class HistoryExtension implements PdExtension {
  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.INSPECT, "cairnpb.History/", "ListBreaks")
        .with(Permission.MEMBER, "cairnpb.History/", "ReportBreak");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var breaks = new BreakStore(core.meta(), core.env().clock(), core::nextTimestamp);
    term.addService(new HistoryService(core, breaks));
    var ticker =
        new HistoryTicker(breaks, core.driver(), core.safePoints(), term.get(LogBackupTasks.class));
    term.every(Duration.ofSeconds(1), ticker::tick);
  }
}
