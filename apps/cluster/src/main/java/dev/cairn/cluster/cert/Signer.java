package dev.cairn.cluster.cert;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// Signs certificates with a CA's key.
record Signer(X500Name issuer, PrivateKey key, PublicKey publicKey) {
  /// For hosts whose clocks are behind.
  private static final Duration BACKDATING = Duration.ofHours(1);

  private static final SecureRandom RANDOM = new SecureRandom();

  static X500Name name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  static List<Extension> forAuthority() throws IOException {
    return List.of(
        Extension.create(Extension.basicConstraints, true, new BasicConstraints(0)),
        Extension.create(
            Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
  }

  /// For a client if there are no hosts. A server is also a client of the others.
  static List<Extension> forHosts(List<String> hosts) throws IOException {
    var signing =
        Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    if (hosts.isEmpty()) {
      return List.of(signing, usages(KeyPurposeId.id_kp_clientAuth));
    }
    return List.of(
        signing,
        usages(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth),
        Extension.create(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(hosts.stream().map(Signer::hostName).toArray(GeneralName[]::new))));
  }

  private static Extension usages(KeyPurposeId... purposes) throws IOException {
    return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
  }

  private static GeneralName hostName(String host) {
    if (IPAddress.isValid(host)) {
      return new GeneralName(GeneralName.iPAddress, host);
    }
    if (!host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,252}")) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "'" + host + "' is not a host name or an IP address");
    }
    return new GeneralName(GeneralName.dNSName, host);
  }

  /// The certificate in DER.
  byte[] sign(X500Name subject, PublicKey subjectKey, List<Extension> extensions, Duration validity)
      throws IOException, GeneralSecurityException {
    var now = Instant.now();
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM),
            Date.from(now.minus(BACKDATING)),
            Date.from(now.plus(validity)),
            subject,
            subjectKey);
    for (var extension : extensions) {
      builder.addExtension(extension);
    }
    var identifiers = new JcaX509ExtensionUtils();
    if (!builder.hasExtension(Extension.subjectKeyIdentifier)) {
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          identifiers.createSubjectKeyIdentifier(subjectKey));
    }
    if (!builder.hasExtension(Extension.authorityKeyIdentifier)) {
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          identifiers.createAuthorityKeyIdentifier(publicKey));
    }
    try {
      return builder
          .build(
              new JcaContentSignerBuilder(
                      key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA")
                  .build(key))
          .getEncoded();
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("the CA's key cannot sign", e);
    }
  }
}
