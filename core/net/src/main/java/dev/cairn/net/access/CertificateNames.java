package dev.cairn.net.access;

import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads a caller's identity from its TLS session.
public final class CertificateNames {
  /// The key under which a TLS session caches its peer's name.
  private static final String SESSION_NAME = CertificateNames.class.getName();

  private CertificateNames() {}

  /// The common name of the other side's verified certificate; empty if it has none.
  public static String peerName(SSLSession session) {
    if (session.getValue(SESSION_NAME) instanceof String cached) {
      return cached;
    }
    var certificate = peerCertificate(session);
    var name = certificate == null ? "" : commonName(certificate);
    session.putValue(SESSION_NAME, name);
    return name;
  }

  /// The verified certificate of the other side, or null if it presented none.
  public static @Nullable X509Certificate peerCertificate(@Nullable SSLSession session) {
    try {
      return session != null && session.getPeerCertificates()[0] instanceof X509Certificate first
          ? first
          : null;
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }

  /// The subject's common name. Empty unless there is exactly one, so that a certificate cannot
  /// have two roles.
  public static String commonName(X509Certificate certificate) {
    try {
      var names =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream().filter(part -> part.getType().equalsIgnoreCase("CN")).toList();
      return names.size() == 1 && names.getFirst().getValue() instanceof String name ? name : "";
    } catch (InvalidNameException _) {
      return "";
    }
  }
}
