package dev.cairn.cli;

import java.security.Security;

/// Limits how long the process remembers the address of a host name.
///
/// The JVM and gRPC each keep an address for 30 s, so a server that comes back under its name at
/// another address would stay unreachable for up to a minute. Names are looked up only to connect.
final class NameCache {
  private static final String TTL = "networkaddress.cache.ttl";
  private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

  /// For each of the two caches.
  private static final String SECONDS = "1";

  private NameCache() {}

  /// Call it before the first lookup. Has no effect if the user has chosen a time.
  static void shorten() {
    if (Security.getProperty(TTL) == null
        && System.getProperty(TTL) == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty(TTL, SECONDS);
      Security.setProperty(NEGATIVE_TTL, SECONDS);
      // gRPC reads the system property.
      System.setProperty(TTL, SECONDS);
    }
  }
}
