package dev.cairn.embedded;

import dev.cairn.client.ApiVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/// Points the Spring Boot starter at the cluster of a [CairnCluster] class. Spring caches contexts
/// by their customizers, so classes with different clusters get different contexts.
///
/// @param owner the annotated class, which may enclose the test's class
record SpringContextCustomizer(Class<?> owner, CairnCluster annotation)
    implements ContextCustomizer {
  /// Of the property source.
  private static final String NAME = "@CairnCluster";

  /// Spring finds it through `spring.factories`.
  static final class Factory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
        Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
      return of(testClass);
    }
  }

  /// A context that reads no `cairn.*` property does not start the cluster.
  private static final class LazyProperties extends PropertySource<Supplier<Map<String, String>>> {
    LazyProperties(Supplier<Map<String, String>> properties) {
      super(NAME, SingletonSupplier.of(properties));
    }

    @Override
    public @Nullable String getProperty(String name) {
      return name.startsWith("cairn.") ? source.get().get(name) : null;
    }
  }

  static @Nullable SpringContextCustomizer of(Class<?> testClass) {
    var annotation = AnnotatedElementUtils.findMergedAnnotation(testClass, CairnCluster.class);
    if (annotation != null) {
      return new SpringContextCustomizer(testClass, annotation);
    }
    var outer = testClass.getEnclosingClass();
    return outer != null && ClassUtils.isInnerClass(testClass) ? of(outer) : null;
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    // This runs after the other customizers have added their properties, and before any
    // configuration class is read.
    BeanDefinitionRegistryPostProcessor connect =
        registry -> {
          var cluster = SharedCluster.acquire(owner.getName(), annotation);
          // Spring destroys it last, so beans can use the cluster while they close.
          ((DefaultSingletonBeanRegistry) context.getBeanFactory())
              .registerDisposableBean(NAME, cluster::release);
          var environment = context.getEnvironment();
          var keyspace = environment.getProperty("cairn.keyspace");
          environment
              .getPropertySources()
              .addFirst(new LazyProperties(() -> properties(cluster, keyspace)));
        };
    context.addBeanFactoryPostProcessor(connect);
  }

  private Map<String, String> properties(SharedCluster cluster, @Nullable String keyspace) {
    var properties = new HashMap<String, String>();
    if (annotation.apiVersion() == ApiVersion.V2) {
      var name = Objects.requireNonNullElse(keyspace, Keyspaces.DEFAULT);
      cluster.ensureKeyspace(name);
      properties.put("cairn.keyspace", name);
    } else if (keyspace != null) {
      throw new IllegalStateException(
          "the application sets cairn.keyspace, so "
              + owner.getSimpleName()
              + " needs @CairnCluster(apiVersion = ApiVersion.V2)");
    }
    properties.put("cairn.pd", cluster.get().pdAddresses());
    List.of("ca", "certificate", "key").forEach(file -> properties.put("cairn.tls." + file, ""));
    return properties;
  }
}
