package dev.cairn.runner.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.cairn.runner.module.BuiltModule;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.platform.launcher.Launcher;

/// A JVM that runs the test classes of one module, in the module's directory. Not thread-safe.
public final class Worker implements AutoCloseable {
  private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(1);
  private static final int OUTPUT_TAIL_BYTES = 16 << 10;

  private final Process process;
  private final Path log;
  private final Socket socket;
  private final ObjectOutputStream jobs;
  private final ObjectInputStream results;
  private long jobLogOffset;

  private Worker(Process process, Path log, Socket socket) throws IOException {
    this.process = process;
    this.log = log;
    this.socket = socket;
    socket.setTcpNoDelay(true);
    jobs = new ObjectOutputStream(socket.getOutputStream());
    results = new ObjectInputStream(socket.getInputStream());
  }

  /// Starts the JVM, with its output in `log`.
  ///
  /// @param properties system properties that override the module's
  public static Worker start(BuiltModule module, Map<String, String> properties, Path log)
      throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var process =
          new ProcessBuilder(commandLine(module, properties, listener.getLocalPort()))
              .directory(module.directory().toFile())
              .redirectInput(new File("/dev/null"))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      var _ = process.onExit().thenRun(() -> closeAfterExit(listener));
      try {
        return new Worker(process, log, listener.accept());
      } catch (IOException e) {
        process.destroyForcibly();
        throw new IOException("the test JVM did not start:\n" + Files.readString(log), e);
      }
    }
  }

  /// Ends the wait for a connection that will not come.
  private static void closeAfterExit(ServerSocket listener) {
    try {
      listener.close();
    } catch (IOException e) {
      System.err.println("cannot close the port of a test JVM: " + e);
    }
  }

  private static List<String> commandLine(
      BuiltModule module, Map<String, String> overrides, int port) throws IOException {
    var properties = new TreeMap<>(module.properties());
    properties.putAll(overrides);
    properties.put(WorkerMain.CLASS_PATH_PROPERTY, join(module.testClassPath().stream()));
    var line = new ArrayList<String>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.add("-ea");
    line.addAll(module.options("jvm-options"));
    properties.forEach((key, value) -> line.add("-D" + key + "=" + value));
    var own = Stream.of(location(WorkerMain.class), location(Launcher.class));
    line.addAll(List.of("-cp", join(Stream.concat(module.testClassPath().stream(), own))));
    line.addAll(List.of(WorkerMain.class.getName(), Integer.toString(port)));
    return line;
  }

  private static String join(Stream<Path> classPath) {
    return classPath.map(Path::toString).collect(joining(File.pathSeparator));
  }

  private static Path location(Class<?> type) throws IOException {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("cannot locate " + type, e);
    }
  }

  /// Runs one class. Throws if the JVM exits meanwhile.
  public ClassResult run(TestJob job) throws IOException {
    jobLogOffset = Files.size(log);
    try {
      jobs.writeObject(job);
      jobs.flush();
      return (ClassResult) results.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new IOException("the test JVM exited:\n" + outputTail(), e);
    }
  }

  /// The end of what the latest class printed.
  public String outputTail() throws IOException {
    try (var file = new RandomAccessFile(log.toFile(), "r")) {
      var bytes = new byte[(int) Math.min(OUTPUT_TAIL_BYTES, file.length() - jobLogOffset)];
      file.seek(file.length() - bytes.length);
      file.readFully(bytes);
      return new String(bytes, UTF_8);
    }
  }

  /// Lets the JVM exit, and kills it if it does not.
  @Override
  public void close() throws IOException {
    try {
      socket.close();
      var _ = process.waitFor(EXIT_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
    }
  }
}
