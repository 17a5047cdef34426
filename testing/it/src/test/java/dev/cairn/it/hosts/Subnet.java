package dev.cairn.it.hosts;

import dev.cairn.it.cluster.Command;
import java.util.stream.Stream;

/// The IPv4 and IPv6 addresses of one [Network].
///
/// @param number from 0 to [#COUNT], exclusive
record Subnet(int number) {
  static final int COUNT = 256;

  String ipv4(int host) {
    return "10.213." + number + "." + host;
  }

  /// The address without brackets.
  String ipv6(int host) {
    return "fdca:1:" + Integer.toHexString(number + 1) + "::" + Integer.toHexString(host);
  }

  /// The `ip` commands that `add` or `delete` a host's addresses on a link.
  String addressCommands(String verb, int host, String link) {
    return """
    address %1$s %2$s/24 dev %4$s
    address %1$s %3$s/64 dev %4$s nodad
    """
        .formatted(verb, ipv4(host), ipv6(host), link);
  }

  /// Whether a route of this machine, other than a default route, covers any of the addresses.
  boolean isRouted() {
    return Stream.of("match ", "root ")
        .flatMap(selector ->
            Stream.of(
                "ip -4 route show table all " + selector + ipv4(0) + "/24",
                "ip -6 route show table all " + selector + ipv6(0) + "/64"))
        .flatMap(line -> Command.run(line).checkedOutput().lines())
        .anyMatch(route -> !route.contains("default"));
  }
}
