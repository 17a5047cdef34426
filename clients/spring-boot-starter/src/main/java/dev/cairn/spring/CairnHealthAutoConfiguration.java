package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Adds the health indicator `cairn`. Boot 4 has the same API as Boot 3 in another package.
@AutoConfiguration(after = CairnAutoConfiguration.class)
@ConditionalOnSingleCandidate(CairnClient.class)
@ConditionalOnProperty(name = "management.health.cairn.enabled", matchIfMissing = true)
@ConditionalOnMissingBean(name = "cairnHealthIndicator")
public final class CairnHealthAutoConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  static final class Boot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator cairnHealthIndicator(
        CairnClient client) {
      return () -> {
        var health = ClusterHealth.of(client);
        return org.springframework.boot.actuate.health.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
  static final class Boot4 {
    @Bean
    org.springframework.boot.health.contributor.HealthIndicator cairnHealthIndicator(
        CairnClient client) {
      return () -> {
        var health = ClusterHealth.of(client);
        return org.springframework.boot.health.contributor.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }
}
