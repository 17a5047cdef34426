package dev.cairn.runner;

import dev.cairn.runner.module.BuiltModule;
import dev.cairn.runner.worker.TestJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Hands out test classes so that few JVMs start and none idles at the end. Thread-safe.
///
/// A JVM takes the classes of its module until there are none. Its successor gets a module that has
/// too few JVMs, or else joins the module with the most classes left.
final class JobQueue {
  private final List<ModuleJobs> modules = new ArrayList<>();

  /// The classes of one module that have not started.
  final class ModuleJobs {
    private final BuiltModule module;
    private final Deque<TestJob> jobs;
    private final int workersMin;
    private final int workersMax;
    private int workers;

    private ModuleJobs(BuiltModule module, List<TestJob> jobs, int workersMin, int workersMax) {
      this.module = module;
      this.jobs = new ArrayDeque<>(jobs);
      this.workersMin = workersMin;
      this.workersMax = workersMax;
    }

    /// Ends what [JobQueue#assign] began.
    void release() {
      synchronized (JobQueue.this) {
        workers--;
      }
    }

    BuiltModule module() {
      return module;
    }

    Optional<TestJob> take() {
      synchronized (JobQueue.this) {
        return Optional.ofNullable(jobs.poll());
      }
    }
  }

  /// Adds a module, which gets `workersMin` JVMs before any later module gets one.
  synchronized void add(BuiltModule module, List<TestJob> jobs, int workersMin, int workersMax) {
    modules.add(new ModuleJobs(module, jobs, workersMin, workersMax));
  }

  /// The module for the next JVM, or empty if no further one is needed.
  synchronized Optional<ModuleJobs> assign() {
    var open =
        modules.stream()
            .filter(each -> !each.jobs.isEmpty() && each.workers < each.workersMax)
            .toList();
    var next =
        open.stream()
            .filter(each -> each.workers < each.workersMin)
            .findFirst()
            .or(() -> open.stream().max(Comparator.comparingInt(each -> each.jobs.size())));
    next.ifPresent(each -> each.workers++);
    return next;
  }
}
