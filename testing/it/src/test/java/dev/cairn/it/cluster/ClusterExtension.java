package dev.cairn.it.cluster;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Runs one cluster for all tests of a class; use it as a static `@RegisterExtension` field. Adds
/// PD's view of the cluster and the tail of every log to each failure.
public final class ClusterExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private final Supplier<ClusterOptions> options;
  private @Nullable RealCluster cluster;

  /// A cluster with these options.
  public ClusterExtension(ClusterOptions options) {
    this(() -> options);
  }

  /// A cluster with options that can be made only when the class runs.
  public ClusterExtension(Supplier<ClusterOptions> options) {
    this.options = options;
  }

  /// A cluster with this many stores, all of whose servers are processes.
  public ClusterExtension(int stores) {
    this(RealCluster.withStores(stores));
  }

  /// A cluster with this many stores, all of whose servers run in this JVM.
  public static ClusterExtension inProcess(int stores) {
    return new ClusterExtension(RealCluster.withStores(stores).inProcess());
  }

  /// A cluster with this many store processes, and PD in this JVM.
  public static ClusterExtension withStoreProcesses(int stores) {
    return new ClusterExtension(RealCluster.withStores(stores).inProcess(RealCluster::pds));
  }

  /// The running cluster.
  public RealCluster cluster() {
    return Objects.requireNonNull(cluster, "the cluster lives while tests run");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    cluster = options.get().start();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withState(failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withState(failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withState(failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withState(failure);
  }

  private Throwable withState(Throwable failure) {

    if (cluster != null) {
      cluster.addStateTo(failure);
    }
    return failure;
  }
}
