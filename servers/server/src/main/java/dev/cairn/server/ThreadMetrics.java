package dev.cairn.server;

import dev.cairn.base.env.SystemThread;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Exports the processor time of the threads that have a counterpart in TiKV. It uses TiKV's thread
/// names, because dashboards and alerts select threads by them.
final class ThreadMetrics {
  private static final String ROCKSDB_PREFIX = "rocksdb:";
  private static final double NANOS_PER_SECOND = 1e9;

  private record Rename(Pattern from, String to) {
    Rename(String from, String to) {
      this(Pattern.compile(from), to);
    }
  }

  private final List<Rename> renames;

  ThreadMetrics(long store) {
    var own = "store-" + store + "-";
    renames =
        List.of(
            new Rename(own + "poll-(\\d+)", "raftstore_" + store + "_$1"),
            new Rename(own + "apply-(\\d+)", "apply_$1"),
            new Rename(own + "log", "store_writer_0"),
            new Rename(own + "gc", "gc_worker_0"),
            new Rename(own + "(?:snap-gen|snap-apply|background)-\\d+", "snapshot_worker"),
            new Rename("grpc-\\d+-(\\d+)", "grpc_server_$1"),
            new Rename("txn-(\\d+)", "sched_worker_$1"),
            new Rename("raw-read-(\\d+)", "unified_read_pool_$1"));
  }

  void register(PrometheusRegistry registry) {
    CounterWithCallback.builder()
        .name("tikv_thread_cpu_seconds_total")
        .help("Processor time of the threads that have a counterpart in TiKV, by TiKV's names")
        .labelNames("name", "tid")
        .callback(this::collect)
        .register(registry);
  }

  private void collect(CounterWithCallback.Callback counter) {
    for (var thread : SystemThread.ofJvm()) {
      var name = tikvName(thread.name());
      if (name != null) {
        report(counter, name, thread);
      }
    }
    for (var thread : SystemThread.ofSystem()) {
      if (thread.name().startsWith(ROCKSDB_PREFIX)) {
        report(counter, thread.name(), thread);
      }
    }
  }

  private static void report(
      CounterWithCallback.Callback counter, String name, SystemThread thread) {
    counter.call(thread.cpuTime().toNanos() / NANOS_PER_SECOND, name, Long.toString(thread.id()));
  }

  private @Nullable String tikvName(String thread) {
    for (var rename : renames) {
      var matcher = rename.from().matcher(thread);
      if (matcher.matches()) {
        return matcher.replaceFirst(rename.to());
      }
    }
    return null;
  }
}
