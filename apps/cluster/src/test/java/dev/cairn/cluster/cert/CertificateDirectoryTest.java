package dev.cairn.cluster.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateDirectoryTest {
  private static final List<String> HOSTS = List.of("127.0.0.1");

  @TempDir private Path path;
  private CertificateDirectory directory;
  private AuthorityReplacement replacement;

  @BeforeEach
  void create() {
    directory = new CertificateDirectory(path);
    replacement = new AuthorityReplacement(directory);
    directory.createAuthority(CertificateDirectory.CA_VALIDITY);
    directory.issue("node", "cairn", HOSTS, Duration.ofDays(100));
  }

  @Test
  void aRenewalMakesANewKeyAndKeepsTheOldCertificate() throws GeneralSecurityException {
    var before = load();
    var text = directory.read("node.pem");

    directory.renew("node", CertificateDirectory.VALIDITY);

    assertThat(load().key()).isNotEqualTo(before.key());
    assertThat(directory.isCurrent("node", HOSTS)).isTrue();
    assertThat(directory.replacedFile("node", before.chain().getFirst())).hasContent(text);
    validate(load(), before);
  }

  @ParameterizedTest
  @CsvSource({
    "node.key.staged, other, false",
    "node.key.staged, node.pem.staged, true",
    "node.key, node.pem.staged, true"
  })
  void anInterruptedRenewalEndsWithAMatchingPair(String key, String certificate, boolean isRenewed)
      throws IOException {
    var before = load();
    directory.issue("next", "cairn", HOSTS, CertificateDirectory.VALIDITY);
    Files.writeString(path.resolve(key), directory.read("next.key"));
    Files.writeString(path.resolve(certificate), directory.read("next.pem"));

    directory.ensure("node", "cairn", HOSTS);

    assertThat(load().chain())
        .isEqualTo(isRenewed ? List.of(directory.certificate("next")) : before.chain());
  }

  @Test
  void aRenewalDoesNotStartLaterWhenTheClockIsAhead() {
    var start = Instant.now().minus(Duration.ofDays(200));
    assertThat(new ValidityPeriod(start, Instant.now()).renewed(Duration.ofDays(1)).start())
        .isEqualTo(start);
  }

  @Test
  void neighbouringPhasesAcceptEachOtherAndCanBeRepeated() throws GeneralSecurityException {
    var fingerprint = directory.fingerprint();
    for (int round = 0; round < 2; round++) {
      var first = load();
      for (var phase : Phase.values()) {
        var before = load();
        replacement.enter(phase);
        directory.renew("ca", CertificateDirectory.CA_VALIDITY);
        var files = directory.files();
        replacement.enter(phase);

        assertThat(directory.files()).isEqualTo(files);
        assertThat(replacement.phase()).isEqualTo(phase);
        assertThat(directory.fingerprint()).isEqualTo(fingerprint);
        assertThat(directory.authorities())
            .map(X509Certificate::getSubjectX500Principal)
            .doesNotHaveDuplicates();
        validate(load(), before);
        validate(before, load());
      }
      assertThat(load().key()).isNotEqualTo(first.key());
      assertThat(ValidityPeriod.of(directory.certificate("node")))
          .isEqualTo(ValidityPeriod.of(first.chain().getFirst()));
      assertThatThrownBy(() -> validate(first, load()))
          .isInstanceOf(CertPathValidatorException.class);
    }
  }

  @Test
  void noPhaseCanBeSkippedOrLeftUnfinished() throws IOException {
    var old = directory.read("node.pem");
    assertThatThrownBy(() -> replacement.enter(Phase.FINISH)).hasMessageContaining("is 'trust'");
    replacement.enter(Phase.TRUST);
    assertThatThrownBy(() -> replacement.enter(Phase.FINISH)).hasMessageContaining("is 'reissue'");
    replacement.enter(Phase.REISSUE);
    Files.writeString(path.resolve("node.pem"), old);

    assertThatThrownBy(() -> replacement.enter(Phase.FINISH))
        .hasMessageEndingWith("'reissue': node");

    replacement.enter(Phase.REISSUE);
    replacement.enter(Phase.FINISH);
    assertThat(directory.files())
        .containsOnlyKeys("ca.pem", "ca.key", "ca.history", "node.pem", "node.key");
  }

  @Test
  void aFirstPhaseThatDidNotWriteTheCaStartsAgain() throws IOException, GeneralSecurityException {
    var old = directory.read("ca.pem");
    replacement.enter(Phase.TRUST);
    Files.writeString(path.resolve("ca.pem"), old);
    assertThatThrownBy(() -> replacement.enter(Phase.FINISH)).hasMessageContaining("is 'trust'");

    List.of(Phase.values()).forEach(replacement::enter);

    assertThat(directory.read("ca.pem")).doesNotContain(old);
    validate(load(), load());
  }

  @Test
  void aWrongKeyOfTheNewCaChangesNothing() throws IOException {
    replacement.enter(Phase.TRUST);
    Files.writeString(path.resolve("ca.key.next"), directory.read("node.key"));
    var files = directory.files();

    assertThatThrownBy(() -> replacement.enter(Phase.REISSUE))
        .hasMessageContaining("does not match");
    assertThat(directory.files()).isEqualTo(files);
  }

  /// Throws if the key and the certificate do not match.
  private Credentials load() {
    return Tls.once(directory.config("node")).credentials();
  }

  private static void validate(Credentials presenter, Credentials verifier)
      throws GeneralSecurityException {
    var parameters =
        new PKIXParameters(
            verifier.authorities().stream()
                .map(ca -> new TrustAnchor(ca, null))
                .collect(Collectors.toSet()));
    parameters.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(presenter.chain()),
            parameters);
  }
}
