package dev.cairn.it.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Where the servers of a cluster run, and at which addresses.
public interface Placement extends AutoCloseable {
  /// The ports of the two kinds of server.
  enum Port {
    PD,
    PEER,
    STORE,
    STATUS
  }

  /// The `host:port` on which a server listens, the one that it advertises, and the one at which
  /// the test JVM reaches it.
  record Endpoint(String listen, String advertised, String reachable) {}

  /// The parent directory of the data directories and logs.
  Path home();

  /// Called once for each port of a server.
  Endpoint endpoint(String server, Port port);

  /// The server's process, not started yet.
  CairnProcess process(String server, List<String> arguments);

  /// A CA whose certificates are valid for all servers.
  Openssl newAuthority();

  /// The name of the certificate that the server presents.
  default String certificate(String server, Openssl authority) {
    return RealCluster.MEMBER;
  }

  /// How long an HTTP request to a server may take.
  Duration httpTimeout();

  /// Called when the servers have ended.
  @Override
  default void close() {}
}
