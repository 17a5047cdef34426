package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// Checks that a client leaves no thread or socket in this JVM.
final class Leaks {
  private Leaks() {}

  static void assertNoneAfter(Runnable action) {
    var before = resources();
    action.run();
    RealCluster.awaiting("no new thread or socket")
        .untilAsserted(() -> assertThat(resources()).isSubsetOf(before));
  }

  private static Set<String> resources() {
    var found = new HashSet<String>();
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("cairn-client"))
        .forEach(thread -> found.add(thread.toString()));
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (var descriptor : descriptors) {
        try {
          var target = Files.readSymbolicLink(descriptor).toString();
          if (target.startsWith("socket:")) {
            found.add(target);
          }
        } catch (NoSuchFileException _) {
          // It has just been closed.
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }
}
