package dev.cairn.rpc.tls;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The certificates and key loaded from the files of a [TlsConfig]. Immutable.
///
/// @param authorities the trusted CAs; empty means the JVM's defaults
/// @param chain this process's certificate chain; empty for a client without a certificate
/// @param key the private key of the first certificate in `chain`
public record Credentials(
    List<X509Certificate> authorities, List<X509Certificate> chain, @Nullable PrivateKey key) {
  /// No certificates and no key.
  static final Credentials NONE = new Credentials(List.of(), List.of(), null);

  private static final int BYTES_MAX = 1 << 20;

  public Credentials {
    authorities = List.copyOf(authorities);
    chain = List.copyOf(chain);
  }

  /// Reads and validates the files. Throws [CairnException] (CONFIG_INVALID) naming the file that
  /// is missing or invalid.
  ///
  /// @param previous the last result, whose key need not be tested against its certificate again
  static Credentials read(TlsConfig config, Disk disk, Credentials previous) {
    var authorities =
        config.caPath().isEmpty()
            ? List.<X509Certificate>of()
            : readCertificates(config.caPath(), disk);
    if (config.certPath().isEmpty()) {
      return new Credentials(authorities, List.of(), null);
    }
    var chain = readCertificates(config.certPath(), disk);
    var key = key(config.keyPath(), disk);
    try {
      chain.get(0).checkValidity();
    } catch (CertificateException notValidNow) {
      var leaf = chain.get(0);
      throw invalid(
          "the certificate in %s is valid only from %s to %s: renew it"
              .formatted(
                  config.certPath(),
                  leaf.getNotBefore().toInstant(),
                  leaf.getNotAfter().toInstant()),
          notValidNow);
    }
    boolean isTested = key.equals(previous.key) && chain.equals(previous.chain);
    if (!isTested && !keyMatches(key, chain.get(0))) {
      throw invalid(
          "the private key in %s does not match the certificate in %s"
              .formatted(config.keyPath(), config.certPath()),
          null);
    }
    return new Credentials(authorities, chain, key);
  }

  /// Whether one of the authorities vouches for the chain of a server or a client now.
  boolean trusts(List<X509Certificate> peerChain, boolean isServer) {
    try {
      var anchors = KeyStore.getInstance(KeyStore.getDefaultType());
      anchors.load(null, null);
      for (var authority : authorities) {
        anchors.setCertificateEntry("ca-" + anchors.size(), authority);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(anchors);
      var verifier = (X509TrustManager) factory.getTrustManagers()[0];
      var certificates = peerChain.toArray(X509Certificate[]::new);
      // UNKNOWN is the JDK's name for the key exchange of TLS 1.3.
      if (isServer) {
        verifier.checkServerTrusted(certificates, "UNKNOWN");
      } else {
        verifier.checkClientTrusted(certificates, "UNKNOWN");
      }
      return true;
    } catch (IOException | GeneralSecurityException rejected) {
      return false;
    }
  }

  /// The certificates in a PEM file, at least one. Throws [CairnException] (CONFIG_INVALID).
  public static List<X509Certificate> readCertificates(String file, Disk disk) {
    try {
      var found =
          CertificateUtils.getX509Certificates(new ByteArrayInputStream(readFile(file, disk)));
      if (found.length > 0) {
        return List.of(found);
      }
    } catch (CertificateException broken) {
      throw invalid(file + " is not a valid PEM certificate: " + broken.getMessage(), broken);
    }
    throw invalid(file + " contains no PEM certificate", null);
  }

  private static PrivateKey key(String file, Disk disk) {
    try {
      return CertificateUtils.getPrivateKey(new ByteArrayInputStream(readFile(file, disk)));
    } catch (IOException | GeneralSecurityException | RuntimeException broken) {
      throw invalid(
          ("%s contains no readable private key (RSA or EC, in PKCS #8: 'BEGIN PRIVATE KEY')."
                  + " To convert another format: openssl pkcs8 -topk8 -nocrypt -in %s -out new.key")
              .formatted(file, file),
          broken);
    }
  }

  private static byte[] readFile(String path, Disk disk) {
    try (var file = disk.openForRead(Path.of(path))) {
      var bytes = ByteBuffer.allocate(Math.toIntExact(Math.min(BYTES_MAX, file.size())));
      file.read(bytes, 0);
      return bytes.array();
    } catch (NoSuchFileException missing) {
      throw invalid(path + " does not exist; it is needed for TLS", missing);
    } catch (IOException failed) {
      throw invalid(path + " cannot be read, but is needed for TLS: " + failed, failed);
    }
  }

  /// Signs with the key and verifies the signature with the certificate.
  private static boolean keyMatches(PrivateKey key, X509Certificate certificate) {
    var algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    try {
      var signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(certificate.getSignature());
      byte[] signature = signer.sign();
      var verifier = Signature.getInstance(algorithm);
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(certificate.getSignature());
      return verifier.verify(signature);
    } catch (GeneralSecurityException unused) {
      // For example, the keys use different algorithms.
      return false;
    }
  }

  private static CairnException invalid(String message, @Nullable Throwable cause) {
    return new CairnException(ErrorCode.CONFIG_INVALID, message, cause);
  }
}
