package dev.cairn.pd.extension;

import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import java.util.Map;
import java.util.function.Consumer;

/// Adds HTTP routes to a PD member and observes its heartbeats. PD opens one extension for each
/// [Provider] on the class path, and closes it at shutdown. Must be thread-safe.
public interface PdExtension extends AutoCloseable {
  /// Found through [java.util.ServiceLoader].
  interface Provider {
    PdExtension open(MemberContext member);
  }

  /// What the extension adds while the member leads.
  ///
  /// @param routes registers routes on the client port; followers forward requests for them
  record Term(HeartbeatListener heartbeats, Consumer<ServerBuilder> routes) {}

  /// Registers what the client port serves in every role. Called at each change of role.
  void addMemberRoutes(ServerBuilder server);

  /// The GET routes of the peer port, by path. Each path starts with `/pd/`.
  Map<String, HttpService> peerRoutes();

  /// Called when the leader's services start.
  Term startTerm(LeaderState leader);

  /// Called when they stop, even if they never started.
  void stopTerm();

  @Override
  void close();
}
