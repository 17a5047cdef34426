package dev.cairn.runner;

import com.sun.management.OperatingSystemMXBean;
import dev.cairn.runner.JobQueue.ModuleJobs;
import dev.cairn.runner.Step.Phase;
import dev.cairn.runner.lint.Lint;
import dev.cairn.runner.module.BuiltModule;
import dev.cairn.runner.worker.ClassResult;
import dev.cairn.runner.worker.CpuTime;
import dev.cairn.runner.worker.TestJob;
import dev.cairn.runner.worker.Worker;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Lints and tests the modules that Maven has just compiled.
///
/// It writes to `target/test-run`: the output of each test JVM, `classes.txt` with the time of
/// every class, and `skipped.txt`.
public final class TestRun {
  private static final int SLOW_CLASS_MINUTES = 8;

  private final Path checkout;
  private final Path reports;
  private final Tier tier;
  private final RunOptions options;
  private final PrintStream out;
  private final Report report;
  private final ConcurrencyLimit limit;
  private final JobQueue queue = new JobQueue();
  private final Set<String> integrationModules = new HashSet<>();
  private final AtomicInteger workersStarted = new AtomicInteger();

  TestRun(Path checkout, Tier tier, RunOptions options, PrintStream out) {
    this.checkout = checkout;
    this.reports = checkout.resolve("target/test-run");
    this.tier = tier;
    this.options = options;
    this.out = out;
    this.report = new Report(out);
    this.limit = new ConcurrencyLimit(options.minimumJobs(tier));
  }

  /// Arguments: the checkout, the tier, the seconds that the build took, and those that Maven got.
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    var tier = Tier.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    var buildTime = Duration.ofSeconds(Long.parseLong(arguments[2]));
    try {
      var options = RunOptions.parse(List.of(arguments).subList(3, arguments.length));
      var run = new TestRun(Path.of(arguments[0]), tier, options, System.out);
      System.exit(run.run(buildTime) ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println("cairn: " + e.getMessage());
      System.exit(2);
    }
  }

  /// Returns whether everything passed.
  boolean run(Duration buildTime) throws IOException, InterruptedException, ExecutionException {
    var now = Instant.now();
    // The launcher's shell has become this process, so Maven was its child.
    report.add(new Step(Phase.BUILD, "build", now.minus(buildTime), now, ok(CpuTime.total())), "");
    Files.createDirectories(reports);
    int jobs = options.jobs(tier);
    enqueue(jobs);
    var slots = new ArrayList<Callable<Boolean>>();
    for (int slot = 0; slot < jobs; slot++) {
      boolean lints = slot == 0 && !options.skipsLint();
      slots.add(() -> work(lints));
    }
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    try (var sampler = Executors.newSingleThreadScheduledExecutor();
        var threads = Executors.newFixedThreadPool(jobs)) {
      var _ =
          sampler.scheduleWithFixedDelay(
              () -> limit.onLoad(system.getCpuLoad()), 0, 2, TimeUnit.SECONDS);
      for (var slot : threads.invokeAll(slots)) {
        slot.get();
      }
    }
    Files.writeString(reports.resolve("classes.txt"), report.classTable());
    Files.write(reports.resolve("skipped.txt"), report.skips());
    report.summarize(tier);
    if (!report.failures().isEmpty()) {
      return false;
    }
    if (report.passed() == 0 && report.skips().isEmpty() && !options.skipsTests()) {
      out.println("FAILED no test matches the tier, modules and names");
      return false;
    }
    return true;
  }

  private void enqueue(int jobs) throws IOException {
    // The last modules have the longest tests, and should not be left for the end.
    for (var module : BuiltModule.readAll(checkout).reversed()) {
      var selected = select(module);
      if (selected.stream().anyMatch(TestJob::isIntegrationTest)) {
        integrationModules.add(module.name());
        // Even idle servers use the processor, so more clusters at once would add to the work.
        queue.add(module, selected, Math.max(1, jobs / 2), Math.max(1, jobs - 1));
      } else {
        queue.add(module, selected, 1, jobs);
      }
    }
  }

  private List<TestJob> select(BuiltModule module) throws IOException {
    var names = options.names();
    var selected = new ArrayList<TestJob>();
    for (var name : options.skipsTests() ? List.<String>of() : module.testClasses()) {
      if (names.isEmpty()) {
        var tags = module.setting(name.endsWith("IT") ? "it-tags" : "unit-tags");
        selected.add(new TestJob(name, tags, ".*"));
      } else {
        names.methods(name).ifPresent(methods -> selected.add(new TestJob(name, "", methods)));
      }
    }
    selected.removeIf(job -> job.isIntegrationTest() && options.skipsIntegrationTests());
    return selected;
  }

  private boolean work(boolean lints) throws IOException, InterruptedException {
    if (lints) {
      limit.acquireAtOnce();
      try {
        lint();
      } finally {
        limit.release();
      }
    }
    for (var jobs = queue.assign(); jobs.isPresent(); jobs = queue.assign()) {
      runInNewJvm(jobs.get());
      jobs.get().release();
    }
    return true;
  }

  /// Runs classes of the module until none is left or the JVM exits.
  private void runInNewJvm(ModuleJobs jobs) throws IOException, InterruptedException {
    var job = jobs.take();
    if (job.isEmpty()) {
      return;
    }
    var log =
        reports.resolve(jobs.module().name() + "-" + workersStarted.incrementAndGet() + ".log");
    var start = Instant.now();
    try (var worker = Worker.start(jobs.module(), options.properties(), log)) {
      for (; job.isPresent(); job = jobs.take()) {
        awaitTurn(jobs.module());
        try {
          start = Instant.now();
          var result = runAndReportIfSlow(worker, job.get(), log);
          if (!result.isEmpty()) {
            report.add(step(job.get(), start, result), worker.outputTail());
          }
        } finally {
          limit.release();
        }
      }
    } catch (IOException e) {
      var failure = ClassResult.failure(String.valueOf(e.getMessage()));
      report.add(step(job.orElseThrow(() -> e), start, failure), "");
    }
  }

  /// Integration tests take longest and have their own limit, so the others use the time they
  /// leave.
  private void awaitTurn(BuiltModule module) throws InterruptedException {
    if (integrationModules.contains(module.name())) {
      limit.acquireAtOnce();
    } else {
      limit.acquire();
    }
  }

  /// A run that is killed from outside then still names the class that hung.
  private ClassResult runAndReportIfSlow(Worker worker, TestJob job, Path log) throws IOException {
    var notice =
        CompletableFuture.runAsync(
            () -> out.println("still running: " + job.className() + ", with its output in " + log),
            CompletableFuture.delayedExecutor(SLOW_CLASS_MINUTES, TimeUnit.MINUTES));
    try {
      return worker.run(job);
    } finally {
      notice.cancel(false);
    }
  }

  private static Step step(TestJob job, Instant start, ClassResult result) {
    var phase = job.isIntegrationTest() ? Phase.INTEGRATION : Phase.UNIT;
    var name = job.className().replaceFirst("^dev\\.cairn\\.", "");
    return new Step(phase, name, start, Instant.now(), result);
  }

  /// In this JVM, whose own processor time is then that of the lint.
  private void lint() throws IOException {
    var start = Instant.now();
    var lint = new Lint(checkout);
    var findings = new ArrayList<String>();
    for (var module : BuiltModule.readAll(checkout)) {
      findings.addAll(lint.findings(module, tier != Tier.DEFAULT || options.skipsTests()));
    }
    var cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    var result = new ClassResult(0, findings, List.of(), List.of(), cpu);
    report.add(new Step(Phase.LINT, "lint", start, Instant.now(), result), "");
  }

  private static ClassResult ok(Duration cpu) {
    return new ClassResult(0, List.of(), List.of(), List.of(), cpu);
  }
}
