package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.PdConfigCheck;
import dev.cairn.pd.config.PdConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PdConfigTest {
  private static PdConfig bound(String toml, String... flags) {
    var settings = new ConfigSourceBuilder().with("--set", List.of(flags)).build(null);
    return ConfigBinder.bind(
        ConfigBinder.bind(PdConfig.defaults(), ConfigSource.toml("pd.toml", toml)), settings);
  }

  @Test
  void theFileAcceptsEveryDynamicSetting() {
    var config =
        bound(
            """
            [schedule]
            leader-schedule-limit = 8
            max-merge-region-size = "20MiB"
            hot-region-cache-hits-threshold = 5
            low-space-ratio = 0.9
            leader-schedule-policy = "size"

            [replication]
            max-replicas = 5
            location-labels = ["zone", "host"]
            isolation-level = "zone"
            strictly-match-label = true
            """,
            "schedule.max-store-down-time=45m");
    assertThat(config.schedule().leaderScheduleLimit()).isEqualTo(8);
    assertThat(config.schedule().lowSpaceRatio()).isEqualTo(0.9);
    assertThat(config.schedule().maxStoreDownTime()).isEqualTo(Duration.ofMinutes(45));
    assertThat(config.schedule().regionScheduleLimit()).as("the usual one").isEqualTo(2048);
    assertThat(config.replication().maxReplicas()).isEqualTo(5);
    assertThat(config.replication().locationLabels()).containsExactly("zone", "host");
    assertThat(config.replication().strictlyMatchLabel()).isTrue();
  }

  @Test
  void anInvalidSettingIsReportedWithItsLocation() {
    assertThatThrownBy(() -> bound("[schedule]\nleader-schedule-limit = -1"))
        .hasMessageContaining("pd.toml:1: [schedule]: leader-schedule-limit must not be negative");
    assertThatThrownBy(() -> bound("[replication]\nmax-replicas = 16"))
        .hasMessageContaining("max-replicas must lie between 1 and 15, not 16");
    assertThatThrownBy(() -> bound("[schedule]\nregion-shedule-limit = 1"))
        .hasMessageContaining("did you mean 'schedule.region-schedule-limit'?");
  }

  @Test
  void aCopyChangesOneKeyAsTheFileDoes() {
    var copy =
        PdConfig.of(Path.of("d"), "http://a:1")
            .with("name", "n")
            .with("replication.max-replicas", "5")
            .with("security.redact-info-log", "true");
    assertThat(copy)
        .isEqualTo(
            bound(
                """
                name = "n"
                data-dir = "d"
                client-urls = "http://a:1"
                replication.max-replicas = 5
                security.redact-info-log = true
                """));
  }

  @Test
  void keysThatMustAgreeAreCheckedAfterAllSources() {
    var tls = "security = { cert-path = 'cert', key-path = 'key' }";
    PdConfigCheck.checkAgreement(bound(tls, "client-urls=https://a:1"));
    assertThatThrownBy(() -> PdConfigCheck.checkAgreement(bound(tls)))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("https://host:port");
    assertThatThrownBy(() ->
            PdConfigCheck.checkAgreement(
                bound("join = 'http://a:1'", "initial-cluster=b=http://b:1")))
        .hasMessageContaining("mutually exclusive");
  }
}
