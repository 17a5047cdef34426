package dev.cairn.embedded;

import dev.cairn.client.ApiVersion;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Gives JUnit tests an [EmbeddedCluster] and its `CairnClient` as parameters.
///
/// ```
/// @CairnCluster
/// class FailoverTest {
///   @Test
///   void survivesTheLossOfALeader(EmbeddedCluster cluster, CairnClient client) { ... }
/// }
/// ```
///
/// On a class, its tests and nested classes share one cluster and run one at a time. Faults are
/// repaired after each test; data and splits remain. On a method, the test has its own cluster. A
/// cluster starts when the first parameter needs it.
///
/// On a Spring test class, it also points the `cairn.*` properties of the context at the cluster.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(CairnClusterExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface CairnCluster {
  /// See [EmbeddedClusterBuilder#stores].
  int stores() default 3;

  /// See [EmbeddedClusterBuilder#apiVersion].
  ApiVersion apiVersion() default ApiVersion.V1;

  /// See [EmbeddedClusterBuilder#ttl].
  boolean ttl() default false;

  /// Settings of every store, each as `key=value`. See [EmbeddedClusterBuilder#storeSetting].
  String[] storeSettings() default {};

  /// Settings of PD, each as `key=value`. See [EmbeddedClusterBuilder#pdSetting].
  String[] pdSettings() default {};
}
