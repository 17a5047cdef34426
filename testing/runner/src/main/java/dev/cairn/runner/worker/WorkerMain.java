package dev.cairn.runner.worker;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The main class of a [Worker]'s JVM. It answers each [TestJob] with a [ClassResult], over a
/// socket, since tests write to standard output.
public final class WorkerMain {
  static final String CLASS_PATH_PROPERTY = "runner.test-class-path";

  private WorkerMain() {}

  /// Serves the runner at the loopback port in the only argument, until it closes the connection.
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    // Tests pass this property to the JVMs that they start, which must not get the runner's jars.
    System.setProperty(
        "java.class.path", Objects.requireNonNull(System.clearProperty(CLASS_PATH_PROPERTY)));
    ProcessHandle.current().parent().ifPresent(WorkerMain::exitWith);
    int code = 1;
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        var session = LauncherFactory.openSession()) {
      serve(socket, session.getLauncher());
      code = 0;
    } catch (IOException | ClassNotFoundException | RuntimeException | Error failure) {
      System.err.println(ResultCollector.stackTrace(failure));
    }
    // Threads that tests left behind would keep the JVM alive.
    System.exit(code);
  }

  private static void exitWith(ProcessHandle runner) {
    var _ = runner.onExit().thenRun(() -> System.exit(1));
  }

  private static void serve(Socket socket, Launcher launcher)
      throws IOException, ClassNotFoundException {
    socket.setTcpNoDelay(true);
    var results = new ObjectOutputStream(socket.getOutputStream());
    var jobs = new ObjectInputStream(socket.getInputStream());
    var cpuBefore = Duration.ZERO;
    for (var job = next(jobs); job != null; job = next(jobs)) {
      var collector = new ResultCollector();
      ClassResult result;
      try {
        run(job, launcher, collector);
        var cpu = CpuTime.total();
        result = collector.result(cpu.minus(cpuBefore));
        cpuBefore = cpu;
      } catch (JUnitException failure) {
        result = ClassResult.failure("discovery\n" + ResultCollector.stackTrace(failure));
      }
      results.writeObject(result);
      results.flush();
    }
  }

  private static @Nullable TestJob next(ObjectInputStream jobs)
      throws IOException, ClassNotFoundException {
    try {
      return (TestJob) jobs.readObject();
    } catch (EOFException _) {
      return null;
    }
  }

  private static void run(TestJob job, Launcher launcher, ResultCollector collector) {
    PostDiscoveryFilter methods =
        test ->
            FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method)
                    || method.getMethodName().matches(job.methods()));
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(job.className()))
            .filters(methods)
            // JUnit would otherwise leave out a test that it cannot run, such as a private method.
            .configurationParameter("junit.platform.discovery.issue.severity.critical", "warning");
    if (!job.tags().isEmpty()) {
      request.filters(TagFilter.includeTags(job.tags()));
    }
    launcher.execute(request.build(), collector);
  }
}
