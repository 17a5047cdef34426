package dev.cairn.rpc.tls;

import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;

/// Accepts only clients whose certificate has one of these common names. An empty list accepts all.
record CommonNameVerifier(List<String> names) implements SslSocketAndEnginePeerVerifier {
  @Override
  public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    verify(chain[0]);
  }

  @Override
  public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    verify(chain[0]);
  }

  private void verify(X509Certificate client) throws CertificateException {
    if (!contains(names, client)) {
      throw new CertificateException(
          "client '%s' is not in cert-allowed-cn %s"
              .formatted(client.getSubjectX500Principal(), names));
    }
  }

  static boolean contains(List<String> names, X509Certificate client) {
    if (names.isEmpty()) {
      return true;
    }
    try {
      return new LdapName(client.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .anyMatch(part -> names.contains(String.valueOf(part.getValue())));
    } catch (InvalidNameException unused) {
      return false;
    }
  }
}
