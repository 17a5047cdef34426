package dev.cairn.net.status;

import dev.cairn.rpc.tls.Tls;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The origin and credentials of an HTTP caller.
///
/// @param isHere whether the connection comes from this machine
/// @param speaksForOthers whether the request came through a proxy or from a web page
/// @param session the TLS session, or null without TLS
/// @param address the caller's end of the connection, if known
public record HttpCaller(
    boolean isHere,
    boolean speaksForOthers,
    @Nullable SSLSession session,
    @Nullable SocketAddress address) {
  /// Headers that proxies add, and that browsers add to requests from web pages.
  private static final List<String> FORWARDING_HEADERS =
      List.of("Forwarded", "X-Forwarded-For", "Via", "Origin");

  /// Describes the caller of a connection.
  ///
  /// @param local the local address
  /// @param headers tests whether the request has a header
  public static HttpCaller of(
      @Nullable SocketAddress remote,
      @Nullable SocketAddress local,
      Predicate<String> headers,
      @Nullable SSLSession session) {
    boolean isHere =
        remote instanceof InetSocketAddress remoteSocket
            && local instanceof InetSocketAddress localSocket
            && (remoteSocket.getAddress().isLoopbackAddress()
                || remoteSocket.getAddress().equals(localSocket.getAddress()));
    return new HttpCaller(isHere, FORWARDING_HEADERS.stream().anyMatch(headers), session, remote);
  }

  /// Whether the caller may use POST and guarded routes. With mutual TLS this needs a certificate
  /// with an allowed name; otherwise the caller must be on this machine.
  public boolean isTrusted(Tls tls) {
    return !speaksForOthers && (tls.isMutual() ? hasAllowedCertificate(tls) : isHere);
  }

  private boolean hasAllowedCertificate(Tls tls) {
    try {
      return session != null
          && session.getPeerCertificates()[0] instanceof X509Certificate certificate
          && tls.isAllowed(certificate);
    } catch (SSLPeerUnverifiedException _) {
      // The client presented no certificate.
      return false;
    }
  }

  /// The 403 response for an untrusted caller.
  public static StatusReply refusal(String path) {
    return StatusReply.text(
        403,
        path
            + " requires a client certificate ([security] ca-path, cert-allowed-cn) or, without mutual TLS, a caller on the same machine; proxies and web pages are rejected\n");
  }
}
