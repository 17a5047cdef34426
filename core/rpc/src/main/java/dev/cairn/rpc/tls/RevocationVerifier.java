package dev.cairn.rpc.tls;

import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;

/// Rejects a peer whose key is revoked, and passes the others to `next`.
record RevocationVerifier(Predicate<X509Certificate> isRevoked, SslSocketAndEnginePeerVerifier next)
    implements SslSocketAndEnginePeerVerifier {
  @Override
  public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    verify(chain[0]);
    next.verifyPeerCertificate(chain, authType, socket);
  }

  @Override
  public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    verify(chain[0]);
    next.verifyPeerCertificate(chain, authType, engine);
  }

  private void verify(X509Certificate peer) throws CertificateException {
    if (isRevoked.test(peer)) {
      throw new CertificateException(
          "the key %s of '%s' is revoked"
              .formatted(KeyHashes.of(peer), peer.getSubjectX500Principal()));
    }
  }
}
