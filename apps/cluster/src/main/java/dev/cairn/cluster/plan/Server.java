package dev.cairn.cluster.plan;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.rpc.channel.HostPort;

/// What cannot change about a server once it is installed.
///
/// @param secondPort a PD member's peer port, or another server's status port
/// @param authority the fingerprint of the cluster's first CA; empty without TLS
public record Server(
    Kind kind, String name, HostPort address, int secondPort, String dataDir, String authority) {
  /// In the order in which they are started and upgraded.
  public enum Kind {
    PD,
    STORE,
    /// A store that holds only learners.
    EDGE,
    /// A server of the HTTP API. It has no data.
    HTTP
  }

  public boolean isPd() {
    return kind == Kind.PD;
  }

  public boolean isHttp() {
    return kind == Kind.HTTP;
  }

  /// Edge nodes are stores too.
  public boolean isStore() {
    return kind == Kind.STORE || kind == Kind.EDGE;
  }

  /// The subcommand of `cairn` that runs it.
  public String command() {
    return switch (kind) {
      case PD -> "pd";
      case STORE, EDGE -> "store";
      case HTTP -> "http";
    };
  }

  public HostPort secondAddress() {
    return new HostPort(address.host(), secondPort);
  }

  /// How PD identifies it: a member by its name, any other by its address.
  public String key() {
    return isPd() ? name : address.toString();
  }

  /// One line, which is kept with the server's data.
  public String encode() {
    return String.join(
        " ", kind.name(), name, address.toString(), "" + secondPort, authority, dataDir);
  }

  public static Server decode(String line) {
    var parts = line.split(" ", 6);
    requireValid(parts.length >= 6, "damaged record of an installed server: " + line);
    return new Server(
        Kind.valueOf(parts[0]),
        parts[1],
        HostPort.parse(parts[2], parts[1]),
        Integer.parseInt(parts[3]),
        parts[5],
        parts[4]);
  }
}
