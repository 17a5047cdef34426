package dev.cairn.cli.server;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lowers the CPU priority of the optimizing compiler and of compactions, on Linux.
///
/// Each of these threads computes for seconds at a time, while a request passes through several
/// threads that each have to wait for a core. At equal priority, the rate of requests drops to a
/// fraction meanwhile. If compactions fall behind, flow control, unless it is turned off, delays
/// writes evenly instead.
@SuppressWarnings("restricted") // the launcher enables native access
public final class BackgroundThreads {
  private static final Logger log = LoggerFactory.getLogger(BackgroundThreads.class);
  private static final Path THREADS = Path.of("/proc/self/task");
  private static final List<String> NAME_PREFIXES = List.of("C2 Compiler", "rocksdb:low");

  /// A thread then gets a tenth of a core that it shares with another busy thread.
  private static final int NICE_INCREMENT = 10;

  private static final int PRIO_PROCESS = 0;

  private BackgroundThreads() {}

  /// Affects the threads that exist and those that they start. A failure only costs speed.
  public static void lowerPriority() {
    if (!Files.isDirectory(THREADS)
        || !BackgroundThreads.class.getModule().isNativeAccessEnabled()) {
      return;
    }
    try (var threads = Files.newDirectoryStream(THREADS)) {
      var get = link("getpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
      var set = link("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
      int nice = (int) get.invokeExact(PRIO_PROCESS, 0) + NICE_INCREMENT;
      for (var thread : threads) {
        int id = Integer.parseInt(String.valueOf(thread.getFileName()));
        if (isBackground(thread) && (int) set.invokeExact(PRIO_PROCESS, id, nice) != 0) {
          log.atDebug().addKeyValue("thread", id).log("cannot lower the priority of a thread");
        }
      }
    } catch (Throwable failure) {
      log.atWarn()
          .addKeyValue("reason", failure)
          .log("cannot lower the priority of background threads; latency may vary more under load");
    }
  }

  private static boolean isBackground(Path thread) {
    try {
      return NAME_PREFIXES.stream().anyMatch(Files.readString(thread.resolve("comm"))::startsWith);
    } catch (IOException _) {
      // The thread has ended.
      return false;
    }
  }

  private static MethodHandle link(String name, FunctionDescriptor type) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
  }
}
