package dev.cairn.pd.feature.quota;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.api.grpc.etcd.LeaderGuard;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import java.time.Duration;
import java.util.Map;

/// Divides the quotas of keyspaces among the stores, and the tokens of resource groups among
/// clients.
public final class QuotaExtension implements PdExtension {
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);

  public QuotaExtension(MemberContext member) {
    var leaderUsage = member.currentTerm().find(GroupUsage.class);
    ResourceGroupMetrics.register(
        member.metrics(),
        () -> {
          var usage = leaderUsage.get();
          return usage == null ? Map.of() : usage.all();
        });
  }

  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.MEMBER, "cairnpb.Quota/", "QuotaHeartbeat")
        .with(
            Permission.INSPECT,
            "resource_manager.ResourceManager/",
            "ListResourceGroups",
            "GetResourceGroup");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var control = ResourceControl.open(core.etcd(), core.env().clock());
    var guard = new LeaderGuard(core::etcd);
    term.addService(new ResourceManagerService(guard, control.tokens()));
    term.addService(new QuotaService(guard, control.quotas()));
    term.addRoutes(new QuotaRoutes(control, core.keyspaces(), core.driver())::register);
    term.every(SAVE_INTERVAL, term.publish(GroupUsage.class, control.tokens().usage())::save);
  }
}
