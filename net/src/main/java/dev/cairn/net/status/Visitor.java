package dev.cairn.net.status;

import dev.cairn.net.tls.Tls;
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
public record Visitor(boolean isHere, boolean speaksForOthers, @Nullable SSLSession session) {
  /// Headers that proxies add, and that browsers add to requests from web pages.
  private static final List<String> FOR_OTHERS =
      List.of("Forwarded", "X-Forwarded-For", "Via", "Origin");

  /// Describes the caller of a connection.
  ///
  /// @param at the local address
  /// @param headers tests whether the request has a header
  public static Visitor of(
      @Nullable SocketAddress from,
      @Nullable SocketAddress at,
      Predicate<String> headers,
      @Nullable SSLSession session) {
    boolean isHere =
        from instanceof InetSocketAddress other
            && at instanceof InetSocketAddress own
            && (other.getAddress().isLoopbackAddress()
                || other.getAddress().equals(own.getAddress()));
    return new Visitor(isHere, FOR_OTHERS.stream().anyMatch(headers), session);
  }

  /// Whether the caller may use POST and guarded routes. With mutual TLS this needs a certificate
  /// with an allowed name; otherwise the caller must be on this machine.
  public boolean isTrusted(Tls tls) {
    return !speaksForOthers && (tls.isMutual() ? isKnown(tls) : isHere);
  }

  private boolean isKnown(Tls tls) {
    try {
      return session != null
          && session.getPeerCertificates()[0] instanceof X509Certificate shown
          && tls.isAllowed(shown);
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
