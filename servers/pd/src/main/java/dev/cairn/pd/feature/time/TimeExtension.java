package dev.cairn.pd.feature.time;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;

/// Derives the cluster's time from the clocks of PD and the stores.
public final class TimeExtension implements PdExtension {
  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.CLIENT, "cairnpb.ClusterTime/", "GetClusterTime")
        .with(Permission.MEMBER, "cairnpb.ClusterTime/", "TimeHeartbeat");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    term.addService(new ClusterTimeService(core));
  }
}
