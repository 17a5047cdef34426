package dev.cairn.net.status;

import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.ConnectionMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// The process and JVM metrics of every server: CPU, memory, files, connections, threads and GC.
public final class RuntimeMetrics {
  private RuntimeMetrics() {}

  /// Registers them in `registry`. Installs nothing in the JVM, so no cleanup is needed.
  public static void register(PrometheusRegistry registry) {
    ConnectionMetrics.register(registry, ConnectionLimit.ofProcess());
    ProcessMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmBufferPoolMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
  }
}
