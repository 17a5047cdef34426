package dev.cairn.net.status;

import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.ConnectionMetrics;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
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

  /// Registers them in `registry`. No cleanup is needed.
  public static void register(PrometheusRegistry registry) {
    ConnectionMetrics.register(registry, ConnectionLimit.ofProcess());
    ProcessMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmBufferPoolMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    var stalls = AllocationStalls.OF_PROCESS;
    CounterWithCallback.builder()
        .name("cairn_jvm_allocation_stalls_total")
        .help(
            "Collections that threads waited for because a concurrent JVM garbage collector fell behind")
        .callback(counter -> counter.call((double) stalls.count()))
        .register(registry);
  }
}
