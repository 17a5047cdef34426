package dev.cairn.rpc.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.ReadinessLevel;
import io.netty.pkitesting.CertificateBuilder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OwnCertificateTest {
  private TestCertificateAuthority authority;

  @BeforeEach
  void createAuthority(@TempDir Path dir) throws Exception {
    authority = new TestCertificateAuthority(dir);
  }

  private OwnCertificate own(CertificateBuilder certificate, String... hosts) throws Exception {
    authority.write(authority.issue(certificate));
    return new OwnCertificate(Tls.once(authority.config()), List.of(hosts));
  }

  @ParameterizedTest
  @CsvSource({
    "s0.DB.svc, true",
    "::1, true",
    "10.0.0.1, true",
    "a.s0.db.svc, false",
    "db.svc, false",
    "store, false",
    "10.0.0.2, false"
  })
  void anAdvertisedHostMustBeListed(String host, boolean isListed) throws Exception {
    var names =
        new CertificateBuilder()
            .addSanDnsName("s0.db.svc")
            .addSanIpAddress("10.0.0.1")
            .addSanIpAddress("0:0:0:0:0:0:0:1");
    assertThat(own(names, host).problem())
        .matches(isListed ? "" : ".*lacks the advertised host " + host + " .*");
  }

  @Test
  void theCommonNameCountsOnlyAsAHostName() throws Exception {
    assertThat(own(new CertificateBuilder(), "store").problem()).isEmpty();
    assertThatThrownBy(own(new CertificateBuilder(), "127.0.0.1")::require)
        .hasMessageContaining("subject alternative names []");
  }

  @Test
  void aWildcardStandsForOneLabel() throws Exception {
    // In DER, as the builder refuses wildcards.
    var names =
        new CertificateBuilder()
            .addExtensionOctetString(
                "2.5.29.17",
                false,
                "\060\012\202\010*.db.svc".getBytes(StandardCharsets.ISO_8859_1));
    assertThat(own(names, "s0.db.svc").problem()).isEmpty();
    assertThat(own(names, "a.s0.db.svc").problem()).contains("[*.db.svc]");
  }

  @Test
  void bothUsagesAreNeeded() throws Exception {
    var server = new CertificateBuilder().addExtendedKeyUsageServerAuth();
    assertThat(own(server).problem()).contains("clientAuth");
    assertThat(own(server.addExtendedKeyUsageClientAuth()).problem()).isEmpty();
    assertThat(own(new CertificateBuilder().addExtendedKeyUsageClientAuth()).problem())
        .contains("serverAuth");
  }

  @ParameterizedTest
  @CsvSource({"350, 15, true", "350, 13, false", "3, 1, true", "9, 1, false"})
  void expiryIsReportedInTime(int daysUsed, int daysLeft, boolean isReady) throws Exception {
    var end = Instant.now().plus(Duration.ofDays(daysLeft));
    var own =
        own(
            new CertificateBuilder()
                .notBefore(Instant.now().minus(Duration.ofDays(daysUsed)))
                .notAfter(end));
    assertThat(
            CertificateChecks.of(own, ReadinessLevel.FULL, SystemEnv.create().clock())
                .getLast()
                .look()
                .isReady())
        .isEqualTo(isReady);
    var registry = new PrometheusRegistry();
    CertificateChecks.registerMetric(registry, own.tls());
    assertThat(((GaugeSnapshot) registry.scrape().get(0)).getDataPoints())
        .hasSize(2)
        .anyMatch(point -> point.getValue() == (double) end.getEpochSecond());
  }
}
