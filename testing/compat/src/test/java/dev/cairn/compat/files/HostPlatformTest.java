package dev.cairn.compat.files;

import static dev.cairn.compat.data.LocalServers.cairn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `cairn cluster` with a release for one platform. The host is this machine, and no server runs.
@Tag("full")
final class HostPlatformTest {
  private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");
  private static final String OWN = IS_ARM ? "linux-aarch64" : "linux-x86_64";
  private static final String OTHER = IS_ARM ? "linux-x86_64" : "linux-aarch64";

  @TempDir private Path root;
  @AutoClose private LocalHost host;

  /// Reserves the port of PD, and does not listen.
  @AutoClose private final Socket pd = new Socket();

  private Path topology;

  @BeforeEach
  void start() throws IOException, GeneralSecurityException {
    host = new LocalHost(root);
    pd.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    var text =
        """
        release = "renamed.tar.gz"
        directory = "%s"
        tls = false
        ssh = { port = %d, key = "ssh-key", known-hosts = "known-hosts", config = "none" }
        environment.JAVA_HOME = "%s"
        pd.pd1 = { host = "127.0.0.1", port = %d, peer-port = 2 }
        store.s1 = { host = "127.0.0.1", port = 3, status-port = 4 }
        store.s2 = { host = "127.0.0.1", port = 5, status-port = 6 }
        store.s3 = { host = "127.0.0.1", port = 8, status-port = 10 }
        """
            .formatted(
                root.resolve("host"),
                host.port(),
                System.getProperty("java.home"),
                pd.getLocalPort());
    topology = Files.writeString(root.resolve("topology.toml"), text);
  }

  private void pack(String directory) throws IOException, InterruptedException {
    Files.createDirectory(root.resolve(directory));
    var tar = new ProcessBuilder("tar", "-czf", "renamed.tar.gz", directory);
    assertThat(tar.directory(root.toFile()).start().waitFor()).isZero();
  }

  @Test
  void aHostOfAnotherPlatformIsRefusedBeforeAnythingIsInstalled()
      throws IOException, InterruptedException {
    pack("cairn-1.2.3-" + OTHER);

    assertThatIllegalStateException()
        .isThrownBy(() -> cairn("cluster deploy --yes " + topology))
        .withMessageContaining("is for %s, but the host 127.0.0.1 is %s;", OTHER, OWN);

    assertThat(root.resolve("host")).doesNotExist();
    assertThatIllegalStateException()
        .as("stop does not look at the release's platform")
        .isThrownBy(() -> cairn("cluster stop --dry-run " + topology))
        .withMessageContaining("the hosts have no server");
  }

  @Test
  void thePortableReleaseAndThatOfTheHostsPlatformAreAccepted()
      throws IOException, InterruptedException {
    pack("cairn-1.2.3-SNAPSHOT");
    assertThat(cairn("cluster deploy --dry-run " + topology)).contains("Plan:", "pd1");
    pack("cairn-1.2.3-SNAPSHOT-" + OWN);
    assertThat(cairn("cluster deploy --dry-run " + topology)).contains("Plan:", "pd1");
  }
}
