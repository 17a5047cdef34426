package dev.cairn.cluster.control;

import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Server;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Where the servers run. Methods block, can be repeated after an interruption at any point, and
/// throw [dev.cairn.base.error.CairnException].
public interface Platform {
  /// The installed servers. Only wanted ones can be outdated or have stale files.
  ///
  /// @param cluster helps to find servers that are no longer wanted
  List<Instance> inspect(ClusterState cluster);

  /// The configuration file of a server that has data, as of the last [#inspect].
  Optional<String> installedConfig(Server server);

  /// Whether the last [#inspect] has found a wanted server with another release than the wanted
  /// one.
  boolean hasOtherRelease();

  /// Does what can fail before a running server is stopped, such as checking its new configuration.
  void prepare(Server server);

  /// Starts a wanted server as specified, installing it if need be, and any other as it last ran.
  ///
  /// @param bootstrap the flag with which a new PD member finds the others; empty keeps the earlier
  ///   one
  void start(Server server, String bootstrap);

  /// Begins a graceful stop. From now on, the server must not be reported as running.
  void stop(Server server);

  /// Like [#stop], and the server is then in maintenance until [#start], also after a reboot. Only
  /// a platform that manages hosts has this.
  default void stopForMaintenance(Server server) {
    throw new UnsupportedOperationException("this platform has no maintenance of hosts");
  }

  /// The labels `host` and `zone` of an installed server, as far as they are known.
  Map<String, String> location(Server server);

  /// Replaces the files that need no restart.
  void distribute(Server server);

  /// Durably records [Instance#isEvicting].
  void setEvicting(Server server, boolean isEvicting);

  /// Stops the server and no longer reports it. Its data is kept, and never used for another
  /// server.
  void retire(Server server);
}
