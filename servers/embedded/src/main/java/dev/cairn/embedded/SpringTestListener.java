package dev.cairn.embedded;

import java.util.Set;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/// Ends a Spring context with its [CairnCluster], and stops a test whose beans would use the
/// application's own cluster by mistake. Spring finds it through `spring.factories`.
final class SpringTestListener implements TestExecutionListener {
  /// The property sources through which a test chooses a cluster.
  private static final Set<String> TEST_SOURCES =
      Set.of(SpringContextCustomizer.NAME, "Dynamic Test Properties", "Inlined Test Properties");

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
    return context.containsBean("dev.cairn.spring.CairnAutoConfiguration")
        && ((ConfigurableEnvironment) context.getEnvironment())
            .getPropertySources().stream()
                .noneMatch(source ->
                    TEST_SOURCES.contains(source.getName()) && source.containsProperty("cairn.pd"));
  }

  /// No other class can use the context, and it would keep the cluster running.
  @Override
  public void afterTestClass(TestContext test) {
    if (AnnotatedElementUtils.hasAnnotation(test.getTestClass(), CairnCluster.class)) {
      test.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE);
    }
  }
}
