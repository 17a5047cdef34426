package dev.cairn.embedded;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/// Ends a Spring context with its [CairnCluster], and stops a test whose beans would use the
/// application's own cluster by mistake. Spring finds it through `spring.factories`.
final class SpringTestListener implements TestExecutionListener, Ordered {
  /// That of Spring's listener for `@DirtiesContext`, which comes after those that use the context.
  private static final int ORDER = 3_000;

  /// In the name of the property source of the application's main configuration file.
  private static final Pattern MAIN_FILE = Pattern.compile("application\\.(properties|ya?ml)]");

  /// The finished test classes by their annotated class. A nested one may have its own context.
  private static final Map<Class<?>, List<TestContext>> FINISHED = new ConcurrentHashMap<>();

  @Override
  public int getOrder() {
    return ORDER;
  }

  @Override
  public void beforeTestMethod(TestContext test) {
    if (AnnotatedElementUtils.hasAnnotation(test.getTestMethod(), CairnCluster.class)
        && usesTheApplicationsCluster(test)) {
      throw new IllegalStateException(
          "put @CairnCluster on the class "
              + test.getTestClass().getSimpleName()
              + ": Spring shares its context between methods, so its beans would use the application's own cairn.pd");
    }
  }

  private static boolean usesTheApplicationsCluster(TestContext test) {
    var context = test.getApplicationContext();
    if (!context.containsBean("dev.cairn.spring.CairnAutoConfiguration")) {
      return false;
    }
    return ((ConfigurableEnvironment) context.getEnvironment())
        .getPropertySources().stream()
            .filter(source ->
                source.containsProperty("cairn.pd") || source.containsProperty("cairn.pd[0]"))
            .map(PropertySource::getName)
            // Spring Boot's view of all other sources.
            .filter(name -> !name.equals("configurationProperties"))
            .allMatch(MAIN_FILE.asPredicate());
  }

  /// No other class can use these contexts, and they would keep the cluster running.
  @Override
  public void afterTestClass(TestContext test) {
    var customizer = SpringContextCustomizer.of(test.getTestClass());
    if (customizer == null) {
      return;
    }
    var finished =
        FINISHED.computeIfAbsent(customizer.owner(), owner -> new CopyOnWriteArrayList<>());
    finished.add(test);
    if (customizer.owner() == test.getTestClass()) {
      FINISHED.remove(customizer.owner());
      finished.forEach(
          each -> each.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE));
    }
  }
}
