package dev.cairn.cli.aot;

import dev.cairn.tools.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts the JVMs that record and assemble caches, and kills them when closed. Thread-safe.
final class TrainingJvms implements AutoCloseable {
  /// JDK 25 would store machine code for this CPU, which crashes on an older one.
  private static final List<String> PORTABLE =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTAdapterCaching");

  private final String javaHome = System.getProperty("java.home");
  private final String classPath = System.getProperty("java.class.path");
  private final List<Long> initialInputTimes = inputTimes();
  private final List<ChildProcess> started = new ArrayList<>();
  private final Path work;
  private final List<String> commonOptions;
  private boolean closed;

  /// The JVMs run in `work`, and keep their logs and temporary files there.
  TrainingJvms(Path work, List<String> commonOptions) {
    this.work = work;
    this.commonOptions = commonOptions;
  }

  /// Starts `java` with `arguments`, which are separated by spaces.
  ChildProcess start(String name, String arguments) {
    return start(name, classPath, arguments);
  }

  /// Like [#start(String, String)], with the libraries that the launcher adds for `cairn cert`.
  ChildProcess startWithControlLibraries(String name, String arguments) {
    var jar = Path.of(classPath.split(File.pathSeparator, -1)[0]);
    return start(name, classPath + File.pathSeparator + jar.resolveSibling("control/*"), arguments);
  }

  private synchronized ChildProcess start(String name, String jars, String arguments) {
    if (closed) {
      throw new IllegalStateException("the training was stopped");
    }
    var command = new ArrayList<>(List.of(javaHome + "/bin/java"));
    command.addAll(commonOptions);
    command.addAll(PORTABLE);
    command.addAll(
        List.of(
            "-Xms96m", "-Xmx384m", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + work, "-cp", jars));
    command.addAll(List.of(arguments.split(" ", -1)));
    var jvm =
        new ChildProcess(name, work.resolve(name + ".log")) {
          @Override
          protected Process launch() throws IOException {
            // Standard input stays a pipe, for --end-with-parent.
            return new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
          }
        };
    jvm.start();
    started.add(jvm);
    return jvm;
  }

  /// Throws if the JDK or a jar was replaced since this process started.
  void checkInputsUnchanged() throws IOException {
    if (!inputTimes().equals(initialInputTimes)) {
      throw new IOException("the JDK or Cairn's jars changed during the training");
    }
  }

  private List<Long> inputTimes() {
    return Stream.concat(
            Stream.of(javaHome + "/lib/modules"),
            Stream.of(classPath.split(File.pathSeparator, -1)))
        .map(file -> new File(file).lastModified())
        .toList();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    started.forEach(ChildProcess::close);
  }
}
