package dev.cairn.pd.feature.definitions;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;

/// Reads and writes the cluster's definitions for backups and standbys.
public final class DefinitionsExtension implements PdExtension {
  private final Revocations revocations;

  public DefinitionsExtension(Revocations revocations) {
    this.revocations = revocations;
  }

  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table.with(Permission.INSPECT, "cairnpb.Definitions/", "GetDefinitions");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    term.addService(new DefinitionsService(core, revocations));
  }
}
