package dev.cairn.rpc.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.status.HttpCaller;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsTest {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);

  @TempDir private Path dir;
  private TestCertificateAuthority certificates;

  @BeforeEach
  void makeCertificates() throws Exception {
    certificates = new TestCertificateAuthority(dir);
    certificates.write(certificates.issue("store"));
  }

  private Tls open(TlsConfig config) {
    return Tls.open(
        config,
        SystemEnv.create(),
        thrown -> {
          throw new AssertionError(thrown);
        },
        LOOK_INTERVAL);
  }

  private static StatusServer serve(Tls tls) {
    return StatusServer.start(
        new StatusAddress("127.0.0.1", 0, "--status-addr"),
        tls,
        List.of(StatusRoutes.status()),
        SystemEnv.create().loops());
  }

  private static HttpResponse<String> get(StatusServer server, Tls by)
      throws IOException, InterruptedException {
    try (var client = HttpClient.newBuilder().sslContext(by.forHttp()).build()) {
      var uri = URI.create("https://" + server.address() + "/status");
      return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }

  private static X509Certificate shownTo(StatusServer server, Tls client)
      throws IOException, InterruptedException {
    var session = get(server, client).sslSession().orElseThrow();
    return (X509Certificate) session.getPeerCertificates()[0];
  }

  private TlsConfig onlyTrusting() {
    return new TlsConfig(certificates.config().caPath(), "", "", List.of());
  }

  @Test
  void reloadedCertificatesApplyToNewConnections() throws Exception {
    try (var tls = open(certificates.config());
        var server = serve(tls)) {
      assertThat(shownTo(server, Tls.once(onlyTrusting())).getSubjectX500Principal().getName())
          .isEqualTo("CN=store");

      certificates.write(certificates.issue("renewed"));

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              shownTo(server, Tls.once(onlyTrusting()))
                  .getSubjectX500Principal()
                  .getName()
                  .equals("CN=renewed"));
    }
  }

  @Test
  void invalidNewFilesLeaveTheOldCertificatesInUse() throws Exception {
    var tls = Tls.once(certificates.config());
    var before = tls.credentials();
    Files.writeString(dir.resolve("cert.pem"), "half a certif");
    tls.reload();
    assertThat(tls.credentials()).isSameAs(before);

    certificates.write(certificates.issue("good"));
    tls.reload();
    assertThat(tls.credentials()).isNotEqualTo(before);
  }

  @Test
  void aServerOfAnotherAuthorityIsNotTrusted(@TempDir Path elsewhere) throws Exception {
    var others = new TestCertificateAuthority(elsewhere);
    others.write(others.issue("impostor"));
    try (var tls = open(others.config());
        var server = serve(tls)) {
      assertThatThrownBy(() -> get(server, Tls.once(onlyTrusting())))
          .isInstanceOf(SSLHandshakeException.class);
    }
  }

  @Test
  void onlyClientsWithAllowedNamesAreAccepted() throws Exception {
    try (var tls = open(certificates.config("client", "tidb"))) {
      var engine = tls.forHttp().createSSLEngine();
      var client = certificates.issue("client").getCertificatePath();
      var unknownPeer = certificates.issue("stranger").getCertificatePath();
      var names = new CommonNameVerifier(List.of("client", "tidb"));
      assertThatCode(() -> names.verifyPeerCertificate(client, "EC", engine))
          .doesNotThrowAnyException();
      assertThatThrownBy(() -> names.verifyPeerCertificate(unknownPeer, "EC", engine))
          .isInstanceOf(CertificateException.class)
          .hasMessageContaining("CN=stranger")
          .hasMessageContaining("[client, tidb]");
      assertThat(tls.isAllowed(client[0])).isTrue();
      assertThat(tls.isAllowed(unknownPeer[0])).isFalse();
    }
  }

  @Test
  void changesRequireALocalCallerOrACertificate() {
    assertThat(visitor("127.0.0.1", "127.0.0.1", "Accept").isTrusted(Tls.NONE)).isTrue();
    assertThat(visitor("192.0.2.1", "192.0.2.1", "Accept").isTrusted(Tls.NONE)).isTrue();
    assertThat(visitor("192.0.2.7", "192.0.2.1", "Accept").isTrusted(Tls.NONE)).isFalse();
    assertThat(visitor("127.0.0.1", "127.0.0.1", "Via").isTrusted(Tls.NONE)).isFalse();
    assertThat(visitor("127.0.0.1", "127.0.0.1", "Origin").isTrusted(Tls.NONE)).isFalse();
    assertThat(
            visitor("127.0.0.1", "127.0.0.1", "Accept").isTrusted(Tls.once(certificates.config())))
        .isFalse();
  }

  private static HttpCaller visitor(String from, String at, String header) {
    return HttpCaller.of(
        new InetSocketAddress(InetAddress.ofLiteral(from), 9),
        new InetSocketAddress(InetAddress.ofLiteral(at), 20180),
        header::equals,
        null);
  }

  @Test
  void anExpiringCertificateIsLogged() throws Exception {
    var end = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.SECONDS);
    certificates.write(certificates.issue("store", end));
    var tls = Tls.once(certificates.config());
    assertThat(tls.warnIfExpiring(end.minus(Duration.ofDays(15)))).isFalse();
    assertThat(tls.warnIfExpiring(end.minus(Duration.ofDays(13)))).isTrue();
    assertThat(tls.warnIfExpiring(end.minus(Duration.ofHours(300)))).isFalse();
    assertThat(tls.warnIfExpiring(end.minus(Duration.ofDays(11)))).isTrue();
    assertThat(tls.warnIfExpiring(end.plusSeconds(1))).isTrue();
    assertThat(tls.warnIfExpiring(end.plus(Duration.ofHours(2)))).isTrue();
  }

  @Test
  void anInvalidFileIsReportedWithARemedy() throws Exception {
    var key = dir.resolve("key.pem");
    var cert = dir.resolve("cert.pem");
    Files.writeString(
        key, "-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n");
    refused(key + " contains no readable private key", "openssl pkcs8");

    certificates.write(certificates.issue("old", Instant.now().minusSeconds(60)));
    refused("the certificate in " + cert, "renew it");

    certificates.write(certificates.issue("one"));
    Files.writeString(key, certificates.issue("two").getPrivateKeyPEM());
    refused("the private key in " + key, "does not match the certificate in " + cert);

    Files.delete(cert);
    refused(cert + " does not exist");
  }

  private void refused(String... expectedTexts) {
    assertThatThrownBy(() -> open(certificates.config()))
        .isInstanceOf(CairnException.class)
        .hasMessageContainingAll(expectedTexts);
  }

  @Test
  void anIncompleteConfigurationIsRejected() {
    assertThatThrownBy(() -> new TlsConfig("", "cert.pem", "", List.of()))
        .hasMessageContaining("key-path");
    assertThatThrownBy(() -> new TlsConfig("ca.pem", "", "", List.of()).forServer())
        .hasMessageContaining("a server with TLS needs its own certificate");
    assertThatThrownBy(
            () -> new TlsConfig("", "cert.pem", "key.pem", List.of("client")).forServer())
        .hasMessageContaining("cert-allowed-cn");
  }
}
