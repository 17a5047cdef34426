package dev.cairn.embedded;

import dev.cairn.client.CairnClient;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// Implements [CairnCluster]. A cluster belongs to the nearest annotated method or class. Uses only
/// calls that JUnit 5 and 6 both have.
final class CairnClusterExtension
    implements ParameterResolver, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private record Owner(ExtensionContext context, CairnCluster annotation) {
    /// The namespace is the owner's own, because a lookup also searches the enclosing contexts.
    ExtensionContext.Store store() {
      return context.getStore(
          ExtensionContext.Namespace.create(CairnCluster.class, context.getUniqueId()));
    }

    SharedCluster cluster() {
      var cluster = store().get(SharedCluster.class, SharedCluster.class);
      if (cluster == null) {
        var name =
            context.getTestMethod().isPresent()
                ? context.getUniqueId()
                : context.getRequiredTestClass().getName();
        cluster = SharedCluster.acquire(name, annotation);
        store().put(SharedCluster.class, cluster);
      }
      return cluster;
    }
  }

  /// Keeps the cluster if Spring replaces its context between two tests.
  @Override
  public void beforeAll(ExtensionContext context) {
    asOwner(context).ifPresent(Owner::cluster);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    var type = parameter.getParameter().getType();
    return (type == EmbeddedCluster.class || type == CairnClient.class)
        && owner(context).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    var cluster = owner(context).orElseThrow().cluster().get();
    return parameter.getParameter().getType() == CairnClient.class ? cluster.client() : cluster;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    closeOwnCluster(context);
    // A test with its own cluster can also reach that of its class, through a field.
    for (var outer = context.getParent(); outer.isPresent(); outer = outer.get().getParent()) {
      asOwner(outer.get())
          .map(Owner::cluster)
          .flatMap(SharedCluster::ifStarted)
          .ifPresent(EmbeddedCluster::repair);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    closeOwnCluster(context);
  }

  private static void closeOwnCluster(ExtensionContext context) {
    asOwner(context)
        .map(owner -> owner.store().remove(SharedCluster.class, SharedCluster.class))
        .ifPresent(SharedCluster::release);
  }

  private static Optional<Owner> owner(ExtensionContext context) {
    return asOwner(context).or(() -> context.getParent().flatMap(CairnClusterExtension::owner));
  }

  private static Optional<Owner> asOwner(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), CairnCluster.class)
        .map(annotation -> new Owner(context, annotation));
  }

  static EmbeddedClusterBuilder builder(CairnCluster annotation) {
    var builder =
        EmbeddedCluster.builder()
            .stores(annotation.stores())
            .apiVersion(annotation.apiVersion())
            .ttl(annotation.ttl());
    forEachSetting(annotation.storeSettings(), builder::storeSetting);
    forEachSetting(annotation.pdSettings(), builder::pdSetting);
    return builder;
  }

  static void forEachSetting(String[] settings, BiConsumer<String, String> action) {
    for (var setting : settings) {
      int equals = setting.indexOf('=');
      if (equals <= 0) {
        throw new ExtensionConfigurationException(
            "a setting of @CairnCluster must be key=value, not \"" + setting + "\"");
      }
      action.accept(setting.substring(0, equals).strip(), setting.substring(equals + 1).strip());
    }
  }
}
