package dev.cairn.rpc.tls;

import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Recognizes the TLS alerts of a peer, which the JDK and BoringSSL report only as text.
public final class TlsAlerts {
  /// What to tell the user about a refusal.
  public static final String ADVICE =
      "it refused the TLS handshake, so check that its CA and cert-allowed-cn accept this"
          + " certificate";

  /// Any alert counts: for a common name that is not allowed, BoringSSL sends `internal_error`.
  private static final Pattern ALERT = Pattern.compile("Received fatal alert|_ALERT_");

  private TlsAlerts() {}

  /// Whether the failure, or one of its causes, says that the peer refused the handshake.
  public static boolean isRefusal(@Nullable Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException
          && ALERT.matcher(String.valueOf(cause.getMessage())).find()) {
        return true;
      }
    }
    return false;
  }
}
