package dev.cairn.net.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AccessControlTest {
  private final Env env = SystemEnv.create();
  @TempDir private Path dir;
  private TlsConfig mutual;

  private static X509Bundle certificate(String subject) throws Exception {
    return new CertificateBuilder()
        .ecp256()
        .subject(subject)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  @BeforeEach
  void issueCertificate() throws Exception {
    var own = certificate("CN=cairn");
    var pem = Files.writeString(dir.resolve("cert.pem"), own.getCertificatePEM()).toString();
    var key = Files.writeString(dir.resolve("key.pem"), own.getPrivateKeyPEM()).toString();
    mutual = new TlsConfig(pem, pem, key, List.of());
  }

  private String roles(String lines) throws IOException {
    return Files.writeString(dir.resolve("roles.toml"), "[roles]\n" + lines).toString();
  }

  private void assertRefused(TlsConfig tls, String roles, String audit, String problem) {
    assertThatThrownBy(() -> AccessControl.check(tls, roles, audit, env.disk()))
        .hasMessageContaining(problem);
    assertThatThrownBy(() -> AccessControl.open(Tls.once(tls), roles, audit, env, _ -> {}))
        .hasMessageContaining(problem);
  }

  @Test
  void theCheckAndTheStartRefuseTheSameSettings() throws IOException {
    var roles = roles("other = 'member'");
    var oneWay = new TlsConfig("", mutual.certPath(), mutual.keyPath(), List.of());
    assertRefused(TlsConfig.NONE, roles, "", "requires mutual TLS");
    assertRefused(oneWay, roles, "", "requires mutual TLS");
    assertRefused(mutual, "", "audit.log", "requires security.roles-path");
    assertRefused(mutual, roles + ".missing", "", "cannot read " + roles);
    assertRefused(mutual, roles, "", "'cairn', the common name of this server's certificate");
  }

  @Test
  void anAuditLogThatCannotBeWrittenStopsTheStart() throws IOException {
    var roles = roles("cairn = 'member'");
    var audit = dir.resolve("missing/audit").toString();
    assertThatThrownBy(() -> AccessControl.open(Tls.once(mutual), roles, audit, env, _ -> {}))
        .hasMessageContaining("cannot write " + audit);
  }

  @Test
  void aReloadAppliesAValidFileAndIgnoresAnInvalidOne() throws IOException {
    var app = new Caller("app", null);
    var path = roles("cairn = 'member'\napp = 'admin'");
    try (var access = AccessControl.open(Tls.once(mutual), path, "", env, _ -> {})) {
      roles("cairn = 'member'\napp = 'adm");
      access.reload();
      assertThat(access.role(app)).isEqualTo(Role.ADMIN);
      roles("cairn = 'member'");
      access.reload();
      assertThat(access.role(app)).isEqualTo(Role.NONE);
    }
  }

  @Test
  void aCertificateWithTwoCommonNamesHasNone() throws Exception {
    assertThat(CertificateNames.commonName(certificate("CN=app,O=shop").getCertificate()))
        .isEqualTo("app");
    assertThat(CertificateNames.commonName(certificate("CN=app,CN=cairn").getCertificate()))
        .isEmpty();
  }
}
