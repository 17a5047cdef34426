package dev.cairn.pd;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/// A URL of the form `http://host:port`, or `https://host:port` with TLS.
///
/// @param scheme `http` or `https`
/// @param host a host name or IP address, IPv6 in brackets
/// @param port 0 for any free port
record ClientUrl(String scheme, String host, int port) {
  static ClientUrl parse(String flag, String text) {
    try {
      var uri = new URI(text);
      var path = uri.getPath();
      if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() >= 0
          && uri.getPort() <= 65535
          && (path == null || path.isEmpty() || path.equals("/"))) {
        return new ClientUrl(uri.getScheme(), uri.getHost(), uri.getPort());
      }
    } catch (URISyntaxException e) {
      throw invalid(flag, text, e);
    }
    throw invalid(flag, text, null);
  }

  /// Returns this URL with port 0 replaced by `boundPort`.
  ClientUrl withBoundPort(int boundPort) {
    return new ClientUrl(scheme, host, port == 0 ? boundPort : port);
  }

  /// `host:port`.
  String address() {
    return host + ":" + port;
  }

  /// Whether the host is a wildcard address, which clients cannot connect to.
  boolean isWildcard() {
    return new HostPort(socketHost(), port).isWildcard();
  }

  /// The host without IPv6 brackets.
  String socketHost() {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  @Override
  public String toString() {
    return scheme + "://" + address();
  }

  private static CairnException invalid(String flag, String text, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        flag
            + " '"
            + text
            + "' must be one address of the form http://host:port; "
            + HostPort.HOST_SYNTAX,
        cause);
  }
}
