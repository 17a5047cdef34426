package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.error.CairnException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Compares the threads and open files of the JVM before and after a cluster.
@Isolated
@Tag("full")
final class ResourceLeakTest {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /// Threads that the JDK and libraries share across the JVM and start on demand.
  private static final String SHARED_THREADS =
      "(ForkJoinPool|VirtualThread-|globalEventExecutor|startstop-support|awaitility|grpc-(timer|default-executor|shared-destroyer)).*";

  /// The first cluster of a JVM opens what libraries keep for its lifetime.
  @BeforeAll
  static void initializeLibraries() {
    try (var cluster = EmbeddedCluster.builder().stores(1).start()) {
      cluster.client().raw().put("key", "value");
    }
  }

  @Test
  void closingWithActiveFaultsReleasesEverything() throws IOException {
    var threads = threads();
    var files = openFiles();
    var cluster = EmbeddedCluster.start();
    var directory = cluster.directory();
    try (cluster) {
      cluster.client().raw().put("key", "value");
      var stores = cluster.storeIds();
      cluster.hangDisk(stores.get(0));
      cluster.partition(stores.get(1));
      cluster.kill(stores.get(2));
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(directory).doesNotExist();
    assertThatIllegalStateException().isThrownBy(cluster::client).withMessageContaining("closed");
    assertNothingAddedTo(threads, files);
  }

  @Test
  void aFailedStartReleasesEverything(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("store-2"), "a file in place of the data directory");
    var threads = threads();
    var files = openFiles();

    assertThatThrownBy(EmbeddedCluster.builder().directory(directory)::start)
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("store-2");

    assertNothingAddedTo(threads, files);
  }

  private static void assertNothingAddedTo(Set<Thread> threads, Set<String> files) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          assertThat(threads()).filteredOn(thread -> !threads.contains(thread)).isEmpty();
          assertThat(openFiles()).filteredOn(file -> !files.contains(file)).isEmpty();
        });
  }

  private static Set<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.getName().matches(SHARED_THREADS))
        .collect(Collectors.toSet());
  }

  /// The open sockets and data files; empty on systems other than Linux.
  private static Set<String> openFiles() throws IOException {
    if (!Files.isDirectory(DESCRIPTORS)) {
      return Set.of();
    }
    try (var descriptors = Files.list(DESCRIPTORS)) {
      return descriptors
          .map(ResourceLeakTest::target)
          .filter(name -> name.matches("socket:.*|.*/(pd|store-\\d+)/.*"))
          .collect(Collectors.toSet());
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException _) {
      return "closed meanwhile";
    }
  }
}
