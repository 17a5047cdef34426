package dev.cairn.cluster.cert;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/// A CA (`ca.pem`, `ca.key`) and its certificates (`NAME.pem`, `NAME.key`). The first certificate
/// in `ca.pem` signs; an [AuthorityReplacement] adds a second one. A certificate that gets a new
/// key is kept as `replaced/NAME-SERIAL.pem`, so that it can be revoked. Methods throw
/// [CairnException].
public record CertificateDirectory(Path path) {
  public static final String CA = "ca";
  public static final Duration VALIDITY = Duration.ofDays(365);
  public static final Duration CA_VALIDITY = Duration.ofDays(3650);
  private static final String REPLACED = "replaced";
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
      var keys = Signer.newKeys();
      save(CA, keys, Signer.newAuthority("cairn-ca", keys, ValidityPeriod.fromNow(validity)));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("create", "ca.pem", e);
    }
  }

  /// Issues a server's certificate, or a client's if there are no hosts.
  public void issue(String name, String commonName, List<String> hosts, Duration validity) {
    checkNew(name);
    try {
      var keys = Signer.newKeys();
      save(
          name,
          keys,
          signer()
              .sign(
                  Signer.name(commonName),
                  keys.getPublic(),
                  Signer.forHosts(hosts),
                  ValidityPeriod.fromNow(validity)));
    } catch (IOException | GeneralSecurityException e) {
      throw failure("issue", name + ".pem", e);
    }
  }

  /// Gives a certificate of this CA a new key and a new expiry. The CA itself keeps its key, so
  /// that it accepts the same certificates.
  public void renew(String name, Duration validity) {
    finishInterrupted();
    try {
      var old = certificate(name);
      var authorities = new ArrayList<>(authorities());
      if (!isIssuedBy(old, name.equals(CA) ? List.of(old) : authorities)) {
        throw new GeneralSecurityException("it was issued by another CA");
      }
      var period = ValidityPeriod.of(old).renewed(validity);
      if (name.equals(CA)) {
        authorities.set(
            0,
            signer().sign(Signer.subject(old), old.getPublicKey(), Signer.extensions(old), period));
        pemFiles().write("ca.pem", PemFiles.encode(authorities));
      } else {
        replace(name, Signer.subject(old), Signer.extensions(old), period);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw failure("renew", name + ".pem", e);
    }
  }

  /// Issues the certificate if it is missing or for other hosts, and renews it and the CA if they
  /// expire within 30 days.
  public void ensure(String name, String commonName, List<String> hosts) {
    finishInterrupted();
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
      replace(
          name,
          Signer.name(commonName),
          Signer.forHosts(hosts),
          ValidityPeriod.of(certificate(name)).renewed(VALIDITY));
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

  /// Identifies the cluster: the [#keyHash] of its first CA, also after that has been replaced.
  public String fingerprint() {
    return new AuthorityReplacement(this).history().getFirst();
  }

  /// The SHA-256 of the public key, as servers report it.
  public static String keyHash(X509Certificate certificate) {
    return Hashing.sha256().hashBytes(certificate.getPublicKey().getEncoded()).toString();
  }

  /// Checks only the signature.
  public static boolean isIssuedBy(X509Certificate certificate, List<X509Certificate> authorities) {
    return authorities.stream()
        .anyMatch(authority -> {
          try {
            certificate.verify(authority.getPublicKey());
            return true;
          } catch (GeneralSecurityException _) {
            return false;
          }
        });
  }

  /// The CAs in `ca.pem`.
  public List<X509Certificate> authorities() {
    return certificates(CA);
  }

  /// The [#keyHash] of each CA in `ca.pem`.
  public List<String> authorityHashes() {
    return authorities().stream().map(CertificateDirectory::keyHash).toList();
  }

  /// Where this certificate is kept once it has been replaced.
  public Path replacedFile(String name, X509Certificate certificate) {
    return path.resolve(replacedName(name, certificate));
  }

  private static String replacedName(String name, X509Certificate certificate) {
    return REPLACED + "/" + name + "-" + certificate.getSerialNumber().toString(16) + ".pem";
  }

  /// The content of the files that a copy of this directory needs, by name. That includes the state
  /// of an [AuthorityReplacement], but not the replaced certificates.
  public Map<String, String> files() {
    return Stream.concat(
            names().stream().flatMap(name -> Stream.of(name + ".pem", name + ".key")),
            Stream.of(AuthorityReplacement.HISTORY, AuthorityReplacement.NEXT_KEY))
        .filter(file -> Files.exists(path.resolve(file)))
        .collect(Collectors.toMap(file -> file, this::read));
  }

  public TlsConfig config(String name) {
    return new TlsConfig(
        path.resolve("ca.pem").toString(),
        path.resolve(name + ".pem").toString(),
        path.resolve(name + ".key").toString(),
        List.of());
  }

  public X509Certificate certificate(String name) {
    return certificates(name).getFirst();
  }

  /// Returns at least one certificate.
  public static List<X509Certificate> parse(byte[] pem) throws CertificateException {
    var all =
        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem));
    if (all.isEmpty()) {
      throw new CertificateException("it has no certificate");
    }
    return all.stream().map(X509Certificate.class::cast).toList();
  }

  private List<X509Certificate> certificates(String name) {
    try {
      return parse(read(name + ".pem").getBytes(UTF_8));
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
    return signer(certificate(CA), "ca.key");
  }

  Signer signer(X509Certificate authority, String keyFile)
      throws IOException, GeneralSecurityException {
    try (var pem = new PEMParser(new StringReader(read(keyFile)))) {
      if (!(pem.readObject() instanceof PrivateKeyInfo key)) {
        throw new GeneralSecurityException(keyFile + " is not an unencrypted PKCS #8 key");
      }
      return Signer.of(authority, new JcaPEMKeyConverter().getPrivateKey(key));
    }
  }

  private void checkNew(String name) {
    requireValid(
        name.matches("\\w[\\w.@-]{0,99}"),
        "the name '" + name + "' must have 1 to 100 letters, digits and . _ @ -");
    finishPair(CA);
    if (name.equals(CA) && !has(CA) && Files.exists(path.resolve("ca.key"))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          path
              + " has ca.key without ca.pem; restore ca.pem, or delete ca.key if it was never used");
    }
    if (has(name)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          path + " already has '" + name + "'; 'cairn cert renew' renews a certificate");
    }
  }

  /// Gives an existing name a new key and certificate.
  void replace(String name, X500Name subject, List<Extension> extensions, ValidityPeriod period)
      throws IOException, GeneralSecurityException {
    var keys = Signer.newKeys();
    var certificate =
        signer().sign(subject, keys.getPublic(), Signer.withoutKeyIdentifiers(extensions), period);
    keepReplaced(name, certificate(name));
    save(name, keys, certificate);
  }

  void keepReplaced(String name, X509Certificate old) throws IOException, GeneralSecurityException {
    pemFiles().write(replacedName(name, old), PemFiles.encode(List.of(old)));
  }

  private void save(String name, KeyPair keys, X509Certificate certificate)
      throws IOException, GeneralSecurityException {
    pemFiles()
        .writePair(name, PemFiles.encode(keys.getPrivate()), PemFiles.encode(List.of(certificate)));
  }

  /// Completes the pairs of a key and a certificate that an interrupted command was replacing.
  void finishInterrupted() {
    names().forEach(this::finishPair);
  }

  private void finishPair(String name) {
    try {
      pemFiles().finishPair(name);
    } catch (IOException e) {
      throw failure("finish the renewal of", name + ".pem", e);
    }
  }

  PemFiles pemFiles() {
    return new PemFiles(path);
  }

  CairnException failure(String verb, String file, Exception cause) {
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
