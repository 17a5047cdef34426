package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import java.time.temporal.ChronoUnit;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AbstractTransactionManagementConfiguration;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/// Adds `cairnTransactionManager`. It comes last, since Boot omits a database's manager if any
/// other exists, and it is the default only if it is alone.
@AutoConfiguration(
    after = CairnAutoConfiguration.class,
    afterName = {
      "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration",
      "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration"
    })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnSingleCandidate(CairnClient.class)
@EnableConfigurationProperties(CairnTransactionProperties.class)
@Import(AdviceConfiguration.class)
public final class CairnTransactionAutoConfiguration {
  private static final String NAME = "cairnTransactionManager";
  private static final String CLASS_PROXIES = "spring.aop.proxy-target-class";

  @Bean
  @ConditionalOnMissingBean
  CurrentTransaction cairnCurrentTransaction(CairnClient client) {
    return new CurrentTransaction(client);
  }

  private static CairnTransactionManager newManager(
      CairnClient client, ApplicationContext context) {
    var manager =
        new CairnTransactionManager(
            client, context.getBean(CairnTransactionProperties.class).mode());
    var timeout = context.getEnvironment().getProperty("spring.transaction.default-timeout");
    if (timeout != null) {
      manager.setDefaultTimeout(
          Math.toIntExact(DurationStyle.detectAndParse(timeout, ChronoUnit.SECONDS).toSeconds()));
    }
    context
        .getBeanProvider(TransactionExecutionListener.class)
        .orderedStream()
        .forEach(manager::addListener);
    return manager;
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(TransactionManager.class)
  static final class Alone {
    @Bean(NAME)
    CairnTransactionManager manager(CairnClient client, ApplicationContext context) {
      return newManager(client, context);
    }

    @Bean
    @ConditionalOnMissingBean(TransactionOperations.class)
    TransactionTemplate transactionTemplate(CairnTransactionManager manager) {
      return new TransactionTemplate(manager);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBean(TransactionManager.class)
  @ConditionalOnMissingBean(CairnTransactionManager.class)
  static final class BesideAnother {
    @Bean(name = NAME, defaultCandidate = false)
    CairnTransactionManager manager(CairnClient client, ApplicationContext context) {
      return newManager(client, context);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(AbstractTransactionManagementConfiguration.class)
  @ConditionalOnProperty(name = CLASS_PROXIES, havingValue = "true", matchIfMissing = true)
  @EnableTransactionManagement(proxyTargetClass = true)
  static final class Annotations {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(AbstractTransactionManagementConfiguration.class)
  @ConditionalOnProperty(name = CLASS_PROXIES, havingValue = "false")
  @EnableTransactionManagement
  static final class AnnotationsWithInterfaceProxies {}
}
