package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/// Connects a client, unless the application has its own.
@AutoConfiguration
@ConditionalOnMissingBean(CairnClient.class)
@EnableConfigurationProperties(CairnProperties.class)
public final class CairnAutoConfiguration {
  @Bean
  CairnClient cairnClient(
      CairnProperties properties,
      ObjectProvider<MeterRegistry> registry,
      ObjectProvider<CairnClientCustomizer> customizers) {
    var builder = properties.toBuilder();
    registry.ifUnique(builder::metrics);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.connect();
  }
}
