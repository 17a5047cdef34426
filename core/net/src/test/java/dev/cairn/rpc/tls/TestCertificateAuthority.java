package dev.cairn.rpc.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// A test CA that issues certificates as files in a directory.
final class TestCertificateAuthority {
  private final Path dir;
  private final X509Bundle authority;

  TestCertificateAuthority(Path dir) throws Exception {
    this.dir = dir;
    this.authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=test authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(dir.resolve("ca.pem"), authority.getCertificatePEM());
  }

  X509Bundle issue(String name, Instant until) throws Exception {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name)
        .addSanIpAddress("127.0.0.1")
        .addSanDnsName("localhost")
        .notBefore(until.minusSeconds(7200))
        .notAfter(until)
        .buildIssuedBy(authority);
  }

  X509Bundle issue(CertificateBuilder custom) throws Exception {
    return custom.ecp256().subject("CN=store").buildIssuedBy(authority);
  }

  /// Issues a certificate that is valid for an hour.
  X509Bundle issue(String name) throws Exception {
    return issue(name, Instant.now().plusSeconds(3600));
  }

  /// Overwrites the files that [#config] refers to.
  void write(X509Bundle certificate) throws IOException {
    Files.writeString(dir.resolve("key.pem"), certificate.getPrivateKeyPEM());
    Files.writeString(dir.resolve("cert.pem"), certificate.getCertificatePathPEM());
  }

  TlsConfig config(String... allowedNames) {
    return new TlsConfig(
        dir.resolve("ca.pem").toString(),
        dir.resolve("cert.pem").toString(),
        dir.resolve("key.pem").toString(),
        List.of(allowedNames));
  }
}
