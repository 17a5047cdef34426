package dev.cairn.cluster.cert;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.tls.TlsConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// A CA (`ca.pem`, `ca.key`) and its certificates (`NAME.pem`, `NAME.key`). A renewal keeps the
/// key, so it replaces one file, and a renewed CA accepts the same certificates. Methods throw
/// [CairnException].
public record CertificateDirectory(Path path) {
  public static final String CA = "ca";
  public static final Duration VALIDITY = Duration.ofDays(365);
  public static final Duration CA_VALIDITY = Duration.ofDays(3650);
  private static final Duration RENEWAL_PERIOD = Duration.ofDays(30);

  public boolean has(String name) {
    return Files.exists(path.resolve(name + ".pem"));
  }

  /// The names of all certificates.
  public List<String> names() {
    try (var files = Files.list(path)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(".pem"))
          .map(file -> file.substring(0, file.lastIndexOf('.')))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw failure("list", "", e);
    }
  }

  public void createAuthority(Duration validity) {
    checkNew(CA);
    try {
      Files.createDirectories(path);
      var keys = newKeys();
      var name = Signer.name("cairn-ca");
      save(
          CA,
          keys,
          new Signer(name, keys.getPrivate(), keys.getPublic())
              .sign(name, keys.getPublic(), Signer.forAuthority(), validity));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("create", "ca.pem", e);
    }
  }

  /// Issues a server's certificate, or a client's if there are no hosts.
  public void issue(String name, String commonName, List<String> hosts, Duration validity) {
    checkNew(name);
    try {
      var keys = newKeys();
      save(
          name,
          keys,
          signer()
              .sign(Signer.name(commonName), keys.getPublic(), Signer.forHosts(hosts), validity));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("issue", name + ".pem", e);
    }
  }

  /// Signs a certificate of this CA again, with new dates.
  public void renew(String name, Duration validity) {
    try {
      var old = certificate(name);
      old.verify(certificate(CA).getPublicKey());
      var parsed = new JcaX509CertificateHolder(old);
      List<Extension> extensions =
          parsed.hasExtensions()
              ? Stream.of(parsed.getExtensions().getExtensionOIDs())
                  .map(parsed::getExtension)
                  .toList()
              : List.of();
      write(
          name + ".pem",
          "CERTIFICATE",
          signer().sign(parsed.getSubject(), old.getPublicKey(), extensions, validity));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("renew", name + ".pem", e);
    }
  }

  /// Issues the certificate if it is missing or for other hosts, and renews it and the CA if they
  /// expire within 30 days.
  public void ensure(String name, String commonName, List<String> hosts) {
    if (expiresSoon(CA)) {
      renew(CA, CA_VALIDITY);
    }
    if (!has(name)) {
      issue(name, commonName, hosts, VALIDITY);
      return;
    }
    if (isCurrent(name, hosts)) {
      return;
    }
    try {
      write(
          name + ".pem",
          "CERTIFICATE",
          signer()
              .sign(
                  Signer.name(commonName),
                  certificate(name).getPublicKey(),
                  Signer.forHosts(hosts),
                  VALIDITY));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("renew", name + ".pem", e);
    }
  }

  /// Whether [#ensure] would change nothing.
  public boolean isCurrent(String name, List<String> hosts) {
    if (!has(CA) || !has(name) || expiresSoon(CA) || expiresSoon(name)) {
      return false;
    }
    try {
      var parsed = new JcaX509CertificateHolder(certificate(name));
      return Signer.forHosts(hosts).stream()
          .allMatch(extension -> extension.equals(parsed.getExtension(extension.getExtnId())));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("read", name + ".pem", e);
    }
  }

  /// Identifies the CA, also after its renewal.
  public String fingerprint() {
    return Hashing.sha256().hashBytes(certificate(CA).getPublicKey().getEncoded()).toString();
  }

  public TlsConfig config(String name) {
    return new TlsConfig(
        path.resolve("ca.pem").toString(),
        path.resolve(name + ".pem").toString(),
        path.resolve(name + ".key").toString(),
        List.of());
  }

  public X509Certificate certificate(String name) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(read(name + ".pem").getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw failure("read", name + ".pem", e);
    }
  }

  public String read(String file) {
    try {
      return Files.readString(path.resolve(file));
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  private boolean expiresSoon(String name) {
    return certificate(name).getNotAfter().toInstant().isBefore(Instant.now().plus(RENEWAL_PERIOD));
  }

  private Signer signer() throws IOException, GeneralSecurityException {
    var ca = certificate(CA);
    try (var pem = new PEMParser(new StringReader(read("ca.key")))) {
      if (!(pem.readObject() instanceof PrivateKeyInfo key)) {
        throw new GeneralSecurityException("ca.key is not an unencrypted PKCS #8 key");
      }
      return new Signer(
          new JcaX509CertificateHolder(ca).getSubject(),
          new JcaPEMKeyConverter().getPrivateKey(key),
          ca.getPublicKey());
    }
  }

  private void checkNew(String name) {
    if (!name.matches("\\w[\\w.@-]{0,99}")) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the name '" + name + "' must have 1 to 100 letters, digits and . _ @ -");
    }
    if (name.equals(CA) && !has(CA) && Files.exists(path.resolve("ca.key"))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          path
              + " has ca.key without ca.pem; restore ca.pem, or delete ca.key if it was never used");
    }
    if (has(name)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          path + " already has '" + name + "'; 'cairn cert renew' extends a certificate");
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private void save(String name, KeyPair keys, byte[] certificate) throws IOException {
    write(name + ".key", "PRIVATE KEY", keys.getPrivate().getEncoded());
    write(name + ".pem", "CERTIFICATE", certificate);
  }

  /// Atomic. Only its owner can read a temporary file.
  private void write(String file, String type, byte[] der) throws IOException {
    var temporary = Files.createTempFile(path, null, null);
    try (var out = new PemWriter(Files.newBufferedWriter(temporary, StandardOpenOption.SYNC))) {
      out.writeObject(new PemObject(type, der));
    }
    Files.move(temporary, path.resolve(file), StandardCopyOption.ATOMIC_MOVE);
  }

  private CairnException failure(String verb, String file, Exception cause) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "cannot "
            + verb
            + " "
            + path.resolve(file)
            + ": "
            + (cause instanceof NoSuchFileException ? "it does not exist" : cause.toString()),
        cause);
  }
}
