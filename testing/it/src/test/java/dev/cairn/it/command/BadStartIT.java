package dev.cairn.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Startup failures: each process exits with an error code and one line that names the cause and
/// the fix, and leaves the cluster unharmed.
final class BadStartIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(1);

  private static final int FAILED = 1;
  private static final int USAGE_ERROR = 2;

  @TempDir Path home;

  @Test
  void aDirectoryOfARunningStoreIsRefused() {
    var running = CLUSTER.cluster().stores().getFirst();
    assertThat(runExpectingFailure(FAILED, store(running.dataDir(), freeAddress(), List.of())))
        .contains(running.dataDir().toString())
        .contains("--data-dir");
    assertServing();
  }

  @Test
  void aDirectoryOfARunningPdIsRefused() {
    var running = CLUSTER.cluster().pd();
    assertThat(
            runExpectingFailure(
                FAILED,
                List.of(
                    "pd",
                    "--data-dir",
                    running.dataDir().toString(),
                    "--client-urls",
                    "http://" + freeAddress())))
        .contains(running.dataDir().toString())
        .contains("--data-dir");
    assertServing();
  }

  @Test
  void anUnrelatedDirectoryIsRefusedUntouched() throws IOException {
    var directory = Files.createDirectory(home.resolve("photos"));
    Files.writeString(directory.resolve("photo.jpg"), "a photo");
    assertThat(runExpectingFailure(FAILED, store(directory, freeAddress(), List.of())))
        .contains(directory.toString())
        .contains("photo.jpg")
        .contains("--data-dir");
    assertThat(directory.resolve("photo.jpg")).hasContent("a photo");
    assertThat(directory.resolve("db")).doesNotExist();
  }

  @Test
  void aDirectoryOfAnotherClusterIsRefusedAndServesItsOwnAgain() {
    try (var otherCluster = RealCluster.withStores(1).inProcess().start()) {
      var other = otherCluster.stores().getFirst();
      var store = other.process();
      awaitServing(store);
      store.stop(RealCluster.DEADLINE);
      assertThat(runExpectingFailure(FAILED, store(other.dataDir(), freeAddress(), List.of())))
          .contains(other.dataDir().toString())
          .contains("cluster")
          .contains("--pd");
      store.start();
      RealCluster.awaiting("the store serves its own cluster again")
          .failFast(() -> assertThat(store.isAlive()).as(store.logTail(40)).isTrue())
          .until(() -> store.output().split("store is serving", -1).length == 3);
    }
  }

  @Test
  void dataOfAnotherApiVersionIsRefused() {
    var store = CLUSTER.cluster().stores().getFirst();
    var key = ByteString.copyFromUtf8("layout");
    try (var client = CLUSTER.cluster().client()) {
      client.raw().put(key, key);
      store.process().kill();
      var options = List.of("--set", "storage.enable-ttl=true");
      assertThat(runExpectingFailure(FAILED, store(store.dataDir(), freeAddress(), options)))
          .contains(store.dataDir().toString())
          .contains("V1 (api-version = 1, enable-ttl = false)")
          .contains("V1TTL (api-version = 1, enable-ttl = true)");
      store.process().start();
      assertServing();
      assertThat(client.raw().get(key)).contains(key);
    }
  }

  @Test
  void anAddressInUseIsRefused() {
    var taken = CLUSTER.cluster().stores().getFirst();
    assertThat(runExpectingFailure(FAILED, store(home.resolve("a"), taken.address(), List.of())))
        .contains(taken.address())
        .contains("--addr");
    assertThat(
            runExpectingFailure(
                FAILED,
                List.of(
                    "store",
                    "--addr",
                    freeAddress(),
                    "--status-addr",
                    taken.statusAddress(),
                    "--data-dir",
                    home.resolve("b").toString(),
                    "--pd",
                    CLUSTER.cluster().pd().address())))
        .contains(taken.statusAddress())
        .contains("--status-addr");
    assertThat(
            runExpectingFailure(
                FAILED,
                List.of(
                    "pd",
                    "--data-dir",
                    home.resolve("c").toString(),
                    "--client-urls",
                    "http://" + CLUSTER.cluster().pd().address())))
        .contains(CLUSTER.cluster().pd().address())
        .contains("--client-urls");
    assertServing();
  }

  @Test
  void anUnknownKeyIsRefusedWithTheNearestKnownOne() throws IOException {
    var file = home.resolve("store.toml");
    Files.writeString(file, "[storage]\nreserve-spcae = \"1GiB\"\n");
    var options = List.of("--config", file.toString());
    assertThat(runExpectingFailure(FAILED, store(home.resolve("d"), freeAddress(), options)))
        .contains("reserve-spcae")
        .contains("reserve-space")
        .contains(file.toString());
    var pdFile = home.resolve("pd.toml");
    Files.writeString(pdFile, "[replication]\nmax-replica = 3\n");
    assertThat(runExpectingFailure(FAILED, List.of("pd", "--config", pdFile.toString())))
        .contains("max-replica")
        .contains("max-replicas")
        .contains(pdFile.toString());
  }

  @Test
  void anUnknownFlagIsRefusedWithTheNearestKnownOne() {
    assertThat(runExpectingFailure(USAGE_ERROR, List.of("store", "--data-dri", "somewhere")))
        .contains("--data-dri")
        .contains("--data-dir");
  }

  @Test
  void aPdNameThatCannotBeConnectedToIsRefused() {
    var line = List.of("store", "--data-dir", home.resolve("e").toString(), "--pd", "my_pd:2379");
    assertThat(runExpectingFailure(FAILED, line)).contains("my_pd:2379", "--pd", "hyphens");
  }

  @Test
  void aCopyOfARunningStoresDirectoryIsRefused() throws IOException {
    var original = CLUSTER.cluster().stores().getLast();
    original.process().kill();
    var copy = home.resolve("copy");
    try (var files = Files.walk(original.dataDir())) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(original.dataDir().relativize(file).toString()));
      }
    }
    original.process().start();
    assertServing();
    assertThat(runExpectingFailure(FAILED, store(copy, freeAddress(), List.of())))
        .contains("is already running at " + original.address())
        .contains("a copy of its data directory");
    assertServing();
  }

  /// Runs the process until it exits and returns its last line.
  private String runExpectingFailure(int exitCode, List<String> arguments) {
    var command = Command.cairnProcess(home, arguments);
    var output = command.output().strip();
    assertThat(command.code()).as(output).isEqualTo(exitCode);
    assertThat(output.lines().filter(line -> line.startsWith("\tat "))).isEmpty();
    var last = output.lines().reduce("", (_, line) -> line);
    assertThat(last).startsWith("cairn: ");
    return last;
  }

  private static List<String> store(Path dataDir, String address, List<String> more) {
    var line = new ArrayList<>(List.of("store", "--addr", address, "--status-addr", freeAddress()));
    line.addAll(List.of("--data-dir", dataDir.toString()));
    line.addAll(List.of("--pd", CLUSTER.cluster().pd().address()));
    line.addAll(more);
    return line;
  }

  private static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  private static void awaitServing(CairnProcess store) {
    RealCluster.awaiting("the store serves")
        .failFast(() -> assertThat(store.isAlive()).as(store.logTail(40)).isTrue())
        .until(() -> store.output().contains("store is serving"));
  }

  private static void assertServing() {
    CLUSTER.cluster().awaitReplicated();
  }
}
