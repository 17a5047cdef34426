package dev.cairn.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import org.junit.jupiter.api.Test;

/// Evaluates the alert rules on given series with Prometheus's own test tool.
final class AlertRulesIT {
  @Test
  void otherJobsNeitherHideNorRaiseAlerts() {
    assumeTrue(
        ExternalProgram.isInstalled("promtool"),
        "promtool is not installed: apt-get install prometheus");
    try (var test =
        ExternalProgram.start("promtool", "test", "rules", "src/test/resources/alerts-test.yml")) {
      assertThat(test.awaitSuccess(RealCluster.DEADLINE)).contains("SUCCESS");
    }
  }
}
