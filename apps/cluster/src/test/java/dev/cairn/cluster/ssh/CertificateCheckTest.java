package dev.cairn.cluster.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateCheckTest {
  private static final Server SERVER = Server.decode("STORE s1 127.0.0.1:1 2 ca data");

  @TempDir private Path home;
  private CertificateDirectory current;
  private Instance.State state = Instance.State.RUNNING;
  private Instant hostTime = Instant.now();

  @BeforeEach
  void create() {
    current = new CertificateDirectory(home.resolve("certs"));
    current.createAuthority(CertificateDirectory.CA_VALIDITY);
    current.issue("server-s1", "cairn", List.of("127.0.0.1"), Duration.ofDays(100));
  }

  @Test
  void aCopyFromAnEarlierPhaseDoesNotBringBackTheOldCa() throws IOException {
    for (var phase : Phase.values()) {
      var before = copy();
      new AuthorityReplacement(current).enter(phase);
      assertThat(errors(current, before)).isEmpty();
      assertThat(errors(current, current)).isEmpty();
      if (phase != Phase.TRUST) {
        assertThat(errors(before, current)).contains("is a copy from before");
      }
    }
  }

  @Test
  void onlyStoppedServersMaySkipAPhase() throws IOException {
    var before = copy();
    List.of(Phase.TRUST, Phase.REISSUE).forEach(new AuthorityReplacement(current)::enter);
    assertThat(errors(current, before)).contains("missed a phase");
    state = Instance.State.STOPPED;
    assertThat(errors(current, before)).isEmpty();
  }

  @Test
  void aCopyDoesNotBringBackAReplacedKey() throws IOException {
    var before = copy();
    current.renew("server-s1", CertificateDirectory.VALIDITY);
    assertThat(errors(before, current)).contains("s1 has a newer certificate");
    current.renew("server-s1", Duration.ofDays(50));
    assertThat(errors(current, before)).isEmpty();
  }

  @Test
  void aCertificateMustBeValidByTheClockOfItsHost() {
    for (int days : List.of(-1, 101)) {
      hostTime = Instant.now().plus(Duration.ofDays(days));
      assertThat(errors(current, current)).contains("correct the clocks");
    }
  }

  private String errors(CertificateDirectory local, CertificateDirectory onHost) {
    var installed =
        new InstalledKeys(
            List.of(""), List.of(), onHost.read("ca.pem"), onHost.read("server-s1.pem"));
    var seen =
        new Observation(
            List.of(SERVER),
            List.of(new Instance(SERVER, state, false, true, false, "")),
            ClusterState.unknown("no PD"),
            List.of());
    return String.join(
        "\n", new CertificateCheck(local, _ -> installed, _ -> Optional.of(hostTime)).errors(seen));
  }

  private CertificateDirectory copy() throws IOException {
    var copy = Files.createTempDirectory(home, "copy");
    for (var file : current.files().entrySet()) {
      Files.writeString(copy.resolve(file.getKey()), file.getValue());
    }
    return new CertificateDirectory(copy);
  }
}
