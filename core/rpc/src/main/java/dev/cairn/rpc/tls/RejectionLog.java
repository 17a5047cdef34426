package dev.cairn.rpc.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why a client's certificate was rejected, which neither the TLS alert nor the server's
/// exception says. Thread-safe.
final class RejectionLog extends X509ExtendedTrustManager {
  private static final Logger log = LoggerFactory.getLogger(RejectionLog.class);

  private final X509ExtendedTrustManager verifier;
  private final RejectionLogLimit limit;

  RejectionLog(X509ExtendedTrustManager verifier, RejectionLogLimit limit) {
    this.verifier = verifier;
    this.limit = limit;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    try {
      verifier.checkClientTrusted(chain, authType, engine);
    } catch (CertificateException e) {
      if (limit.isFirstInPeriod(chain[0])) {
        log.atWarn()
            .addKeyValue("subject", chain[0].getSubjectX500Principal())
            .addKeyValue("issuer", chain[0].getIssuerX500Principal())
            .addKeyValue("expires", chain[0].getNotAfter().toInstant())
            .addKeyValue("reason", e.getMessage())
            .log("TLS handshake failed: rejected the client's certificate");
      }
      throw e;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    verifier.checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verifier.checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    verifier.checkServerTrusted(chain, authType, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    verifier.checkServerTrusted(chain, authType, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verifier.checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return verifier.getAcceptedIssuers();
  }
}
