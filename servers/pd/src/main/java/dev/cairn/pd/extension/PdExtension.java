package dev.cairn.pd.extension;

import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.net.access.PermissionTable;
import java.util.Map;

/// A feature of PD beyond timestamps, placement and the etcd API. A member opens its extensions in
/// the order of their list, and closes them at shutdown. Must be thread-safe.
public interface PdExtension extends AutoCloseable {
  /// Opens an extension, before the member's client port. This is where it registers its metrics.
  /// Another module names its provider for [java.util.ServiceLoader].
  interface Provider {
    PdExtension open(MemberContext member);
  }

  /// Adds its routes and methods that do not have the default permission: INSPECT for a GET under
  /// `/pd/api`, and otherwise ADMIN.
  default PermissionTable addPermissions(PermissionTable table) {
    return table;
  }

  /// Registers what the client port serves in every role. Called at each change of role.
  default void addMemberRoutes(ServerBuilder server) {}

  /// The GET routes of the peer port, by path. Each path starts with `/pd/`.
  default Map<String, HttpService> peerRoutes() {
    return Map.of();
  }

  /// Called when this member becomes the leader, and again after a recovery. It loads the feature's
  /// state from the metadata, and adds to `term` whatever uses that state.
  void startTerm(LeaderCore core, TermBuilder term);

  @Override
  default void close() {}
}
