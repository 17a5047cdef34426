package dev.cairn.rpc.channel;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;

/// A network address to listen on or connect to.
///
/// @param host a name or an IP address; IPv6 without brackets
/// @param port 0 to 65535; when listening, 0 means any free port
public record HostPort(String host, int port) {
  /// What a host to connect to must look like, for error messages.
  public static final String HOST_SYNTAX =
      "a host is an IPv4 address, an IPv6 address in brackets, or a name of letters, digits,"
          + " hyphens and dots";

  public HostPort {
    if (host.isEmpty() || port < 0 || port > 65535) {
      throw new IllegalArgumentException("invalid address: host \"" + host + "\", port " + port);
    }
  }

  /// Parses `host:port` or `[v6]:port`, optionally as an `http://` or `https://` URL like those of
  /// PD members. `setting` names the source of the text in the error message.
  public static HostPort parse(String text, String setting) {
    int scheme = text.indexOf("://");
    String rest = scheme < 0 ? text : text.substring(scheme + 3);
    int path = rest.indexOf('/');
    String address = path < 0 ? rest : rest.substring(0, path);
    int colon = address.lastIndexOf(':');
    try {
      if (colon > 0) {
        String host = address.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        return new HostPort(
            bracketed ? host.substring(1, host.length() - 1) : host,
            Integer.parseInt(address.substring(colon + 1)));
      }
    } catch (IllegalArgumentException invalid) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, invalidMessage(text, setting), invalid);
    }
    throw new CairnException(ErrorCode.CONFIG_INVALID, invalidMessage(text, setting));
  }

  /// Like [#parse], but refuses an address that is no [valid target][#isValidTarget].
  public static HostPort parseTarget(String text, String setting) {
    HostPort address = parse(text, setting);
    if (!address.isValidTarget()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, invalidMessage(text, setting) + "; " + HOST_SYNTAX);
    }
    return address;
  }

  /// Whether Java's gRPC and HTTP clients can connect to this address. They accept only a host that
  /// is valid in a URI.
  public boolean isValidTarget() {
    try {
      var unused = new URI(null, null, host, port, null, null, null);
      return true;
    } catch (URISyntaxException invalid) {
      return false;
    }
  }

  /// The address of a socket, without a reverse lookup.
  public static HostPort of(InetSocketAddress socket) {
    return new HostPort(socket.getHostString(), socket.getPort());
  }

  /// Whether the host stands for all local addresses, so that others cannot connect to it.
  public boolean isWildcard() {
    return host.equals("0.0.0.0") || host.matches("[0:]*:[0:]*");
  }

  private static String invalidMessage(String text, String setting) {
    return setting + " is \"" + text + "\", which is not host:port";
  }

  /// `host:port`, with brackets around an IPv6 address.
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
