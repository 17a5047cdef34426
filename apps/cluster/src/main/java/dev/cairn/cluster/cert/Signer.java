package dev.cairn.cluster.cert;

import static dev.cairn.base.error.InvalidInput.requireValid;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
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
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// Signs certificates with a CA's key.
record Signer(X500Name issuer, PrivateKey key, PublicKey publicKey) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Throws unless the key is that of the CA.
  static Signer of(X509Certificate authority, PrivateKey key)
      throws IOException, GeneralSecurityException {
    var signer = new Signer(subject(authority), key, authority.getPublicKey());
    var sample =
        signer.sign(signer.issuer, signer.publicKey, List.of(), ValidityPeriod.of(authority));
    if (!CertificateDirectory.isIssuedBy(sample, List.of(authority))) {
      throw new GeneralSecurityException("the CA's key does not match ca.pem");
    }
    return signer;
  }

  static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  static X509Certificate newAuthority(String commonName, KeyPair keys, ValidityPeriod period)
      throws IOException, GeneralSecurityException {
    var name = name(commonName);
    return new Signer(name, keys.getPrivate(), keys.getPublic())
        .sign(name, keys.getPublic(), forAuthority(), period);
  }

  static X500Name subject(X509Certificate certificate) throws GeneralSecurityException {
    return new JcaX509CertificateHolder(certificate).getSubject();
  }

  static List<Extension> extensions(X509Certificate certificate) throws GeneralSecurityException {
    var parsed = new JcaX509CertificateHolder(certificate);
    return parsed.hasExtensions()
        ? Stream.of(parsed.getExtensions().getExtensionOIDs()).map(parsed::getExtension).toList()
        : List.of();
  }

  /// [#sign] then derives the identifiers from the new keys.
  static List<Extension> withoutKeyIdentifiers(List<Extension> extensions) {
    var identifiers = List.of(Extension.subjectKeyIdentifier, Extension.authorityKeyIdentifier);
    return extensions.stream().filter(each -> !identifiers.contains(each.getExtnId())).toList();
  }

  static X500Name name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  private static List<Extension> forAuthority() throws IOException {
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
    requireValid(
        host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,252}"),
        "'" + host + "' is not a host name or an IP address");
    return new GeneralName(GeneralName.dNSName, host);
  }

  X509Certificate sign(
      X500Name subject, PublicKey subjectKey, List<Extension> extensions, ValidityPeriod period)
      throws IOException, GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM),
            Date.from(period.start()),
            Date.from(period.end()),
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
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(
                  new JcaContentSignerBuilder(
                          key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA")
                      .build(key)));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("the CA's key cannot sign", e);
    }
  }
}
