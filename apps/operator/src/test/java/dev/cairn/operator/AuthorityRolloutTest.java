package dev.cairn.operator;

import static dev.cairn.operator.AuthorityRollout.NEXT_PHASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.Step;
import dev.cairn.operator.CairnCluster.Authority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorityRolloutTest {
  private static final int GENERATION = 2;
  private static final Authority CURRENT = new Authority(GENERATION, "5m");

  private final CertificateDirectory directory;
  private Duration now = Duration.ZERO;
  private ClientDelay clients = new ClientDelay(() -> now.toNanos());
  private @Nullable Step servers;

  AuthorityRolloutTest(@TempDir Path home) {
    directory = new CertificateDirectory(home);
    directory.createAuthority(CertificateDirectory.CA_VALIDITY);
  }

  @Test
  void onlyAHigherGenerationStartsAReplacement() {
    assertThat(next(null)).isInstanceOf(Step.Done.class);
    assertThat(next(CURRENT)).isInstanceOf(Step.Done.class);
    assertThat(next(new Authority(1, "5m"))).isInstanceOf(Step.Blocked.class);
    assertThat(next(new Authority(3, "5m"))).isEqualTo(NEXT_PHASE);
  }

  @Test
  void noReplacementStartsThatCouldNotGoOn() {
    assertThatThrownBy(() -> next(new Authority(3, "soon")))
        .hasMessageContaining("spec.ca.clientDelay");
    servers = new Step.Blocked("an old release");
    assertThat(next(new Authority(3, "5m"))).isEqualTo(servers);
  }

  @Test
  void eachPhaseWaitsForTheServersAndThenForTheApplications() {
    for (var phase : List.of(Phase.TRUST, Phase.REISSUE)) {
      new AuthorityReplacement(directory).enter(phase);
      servers = new Step.Wait("a store is late");
      assertThat(after(0, CURRENT).text()).contains(phase + ": a store is late");
      assertThat(after(60, CURRENT).text()).contains("a store is late");
      servers = null;
      assertThat(after(0, CURRENT).text()).contains("applications have 5m");
      assertThat(after(4, CURRENT)).isNotEqualTo(NEXT_PHASE);
      assertThat(after(1, CURRENT)).isEqualTo(NEXT_PHASE);
    }
  }

  @Test
  void aRestartedOperatorWaitsAgainAndCompletesAWithdrawnRequest() {
    new AuthorityReplacement(directory).enter(Phase.TRUST);
    assertThat(next(CURRENT)).isNotEqualTo(NEXT_PHASE);
    clients = new ClientDelay(() -> now.toNanos());
    assertThat(after(60, null).text()).contains("applications have 10m");
    assertThat(after(10, null)).isEqualTo(NEXT_PHASE);
  }

  private Step after(int minutes, @Nullable Authority spec) {
    now = now.plusMinutes(minutes);
    return next(spec);
  }

  private Step next(@Nullable Authority spec) {
    return new AuthorityRollout(spec, directory, GENERATION, clients)
        .next(() -> Optional.ofNullable(servers))
        .orElseGet(Step.Done::new);
  }
}
