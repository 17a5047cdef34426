package dev.cairn.pd.feature.fence;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;

/// Records the write fences, and sends them to the stores.
public final class FenceExtension implements PdExtension {
  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.INSPECT, "cairnpb.Fences/", "GetFences")
        .with(Permission.MEMBER, "cairnpb.Fences/", "FenceHeartbeat");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var fences = term.publish(FenceStore.class, new FenceStore(core.meta(), core::nextTimestamp));
    term.addService(new FenceService(core, fences));
  }
}
