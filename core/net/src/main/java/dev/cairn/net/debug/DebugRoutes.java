package dev.cairn.net.debug;

import com.google.protobuf.ByteString;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/// HTTP routes for diagnosing CPU and memory use. Restricted to trusted callers.
///
/// | path | response |
/// |---|---|
/// | `/debug/threads` | a thread dump, including virtual threads |
/// | `/debug/heap` | a class histogram of the heap |
/// | `/debug/pprof/profile` | a flame graph; see [ProfileQuery] |
/// | `/debug/jfr` | a recording for JDK Mission Control, of `?seconds=10` |
public final class DebugRoutes {
  private DebugRoutes() {}

  /// All debug routes. Only one profile runs at a time.
  public static List<StatusRoute> all() {
    var profiler = new Profiler();
    return List.of(
        new StatusRoute("/debug/threads", _ -> threadDump()).guarded(),
        new StatusRoute("/debug/heap", _ -> heapHistogram()).guarded(),
        new StatusRoute("/debug/pprof/profile", profiler::profile).guarded(),
        new StatusRoute("/debug/jfr", profiler::recording).guarded());
  }

  private static StatusReply threadDump() {
    try {
      var directory = Files.createTempDirectory("cairn-threads-");
      var file = directory.resolve("threads.txt");
      try {
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .dumpThreads(file.toString(), ThreadDumpFormat.TEXT_PLAIN);
        return new StatusReply(
            200, "text/plain; charset=utf-8", ByteString.copyFrom(Files.readAllBytes(file)));
      } finally {
        Files.deleteIfExists(file);
        Files.delete(directory);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write the thread dump to a temporary file", failed);
    }
  }

  /// The output of `jcmd PID GC.class_histogram -all`. `-all` avoids a full GC, which would pause
  /// the process.
  private static StatusReply heapHistogram() {
    try {
      var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      var arguments = new Object[] {new String[] {"-all"}};
      var types = new String[] {String[].class.getName()};
      var histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(commands, "gcClassHistogram", arguments, types);
      return StatusReply.text(200, histogram.toString());
    } catch (JMException failed) {
      throw new IllegalStateException("cannot get a class histogram from the JVM", failed);
    }
  }
}
