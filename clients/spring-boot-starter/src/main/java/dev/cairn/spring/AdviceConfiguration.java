package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.aopalliance.aop.Advice;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.dao.support.PersistenceExceptionTranslationInterceptor;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.util.function.SingletonSupplier;

/// The interceptors for exception translation and retries. They run in that order, before Spring's
/// transaction interceptor, which by default is the last.
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
final class AdviceConfiguration {
  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  @ConditionalOnProperty(
      prefix = CairnTransactionProperties.PREFIX,
      name = "translate-exceptions",
      havingValue = "true")
  Advisor cairnExceptionTranslationAdvisor() {
    var interceptor =
        new PersistenceExceptionTranslationInterceptor(new CairnExceptionTranslator());
    // Otherwise Spring leaves out a method that declares `throws Exception`.
    interceptor.setAlwaysTranslate(true);
    var methods = Pointcuts.union(transactionalMethods(), annotatedWith(Repository.class));
    return advisor(methods, interceptor, Ordered.LOWEST_PRECEDENCE - 2);
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  Advisor cairnRetryAdvisor(ObjectProvider<CairnClient> client) {
    // Advisors are created before the beans that the client needs.
    var interceptor =
        new ConflictRetryInterceptor(SingletonSupplier.<CairnClient>of(client::getObject));
    return advisor(
        annotatedWith(RetryOnConflict.class), interceptor, Ordered.LOWEST_PRECEDENCE - 1);
  }

  /// The methods that Spring runs in a transaction, for its own annotation or Jakarta's.
  private static Pointcut transactionalMethods() {
    var attributes = new AnnotationTransactionAttributeSource(/* publicMethodsOnly= */ false);
    return new StaticMethodMatcherPointcut() {
      @Override
      public boolean matches(Method method, Class<?> targetClass) {
        return attributes.hasTransactionAttribute(method, targetClass);
      }
    };
  }

  /// The methods that have the annotation, or whose class has it.
  private static Pointcut annotatedWith(Class<? extends Annotation> annotation) {
    return Pointcuts.union(
        new AnnotationMatchingPointcut(annotation, true),
        new AnnotationMatchingPointcut(null, annotation, true));
  }

  private static Advisor advisor(Pointcut methods, Advice advice, int order) {
    var advisor = new DefaultPointcutAdvisor(methods, advice);
    advisor.setOrder(order);
    return advisor;
  }
}
