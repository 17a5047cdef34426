package dev.cairn.net.status;

import java.util.Objects;

/// The listen address of a status server.
///
/// @param host name or address of a local interface, `0.0.0.0` or `::` for all; an IPv6 address
///   without brackets
/// @param port 0 means any free port
/// @param flag the flag that sets this address, such as `--status-addr`, for error messages
public record StatusAddress(String host, int port, String flag) {
  /// Checks the range of the port; the host is looked up when the server starts.
  public StatusAddress {
    Objects.requireNonNull(host);
    Objects.requireNonNull(flag);
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " of " + flag + " is not in 0..65535");
    }
  }

  /// A copy with the port that was bound.
  StatusAddress withPort(int boundPort) {
    return new StatusAddress(host, boundPort, flag);
  }

  /// `host:port`, an IPv6 address in brackets.
  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
