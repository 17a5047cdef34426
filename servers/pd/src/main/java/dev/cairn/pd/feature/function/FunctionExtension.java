package dev.cairn.pd.feature.function;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;

/// Keeps the deployed functions, and sends them to the stores.
public final class FunctionExtension implements PdExtension {
  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.INSPECT, "cairnpb.FunctionCatalog/", "ListFunctions")
        .with(Permission.MEMBER, "cairnpb.FunctionCatalog/", "FunctionHeartbeat");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    term.addService(new FunctionCatalogService(core));
  }
}
