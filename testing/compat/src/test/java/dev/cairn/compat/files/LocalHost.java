package dev.cairn.compat.files;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.ssh.TopologyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.shell.ProcessShellFactory;

/// An SSH server on a loopback port, which is the only host of a fixture's topology. It accepts
/// only a key that it generates.
final class LocalHost implements AutoCloseable {
  private final SshServer server = SshServer.setUpDefaultServer();
  private final Path root;

  LocalHost(Path root) throws IOException, GeneralSecurityException {
    this.root = root.toAbsolutePath();
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    var keys = generator.generateKeyPair();
    server.setHost("127.0.0.1");
    server.setKeyPairProvider(KeyPairProvider.wrap(keys));
    server.setPublickeyAuthenticator((_, key, _) -> KeyUtils.compareKeys(key, keys.getPublic()));
    server.setCommandFactory((channel, command) ->
        new ProcessShellFactory(command, "bash", "-c", command).createShell(channel));
    server.start();
    Files.writeString(
        root.resolve("ssh-key"),
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(keys.getPrivate().getEncoded())));
    Files.writeString(
        root.resolve("known-hosts"),
        "[127.0.0.1]:" + server.getPort() + " " + PublicKeyEntry.toString(keys.getPublic()) + "\n");
  }

  int port() {
    return server.getPort();
  }

  /// The fixture's topology, with this server's port and the fixture's directory `host`.
  TopologyFile topology() throws IOException {
    var text =
        Files.readString(root.resolve("topology.toml"))
            .replace("port = 2222", "port = " + server.getPort())
            .replace("/srv/cairn", root.resolve("host").toString());
    var document = (ConfigSource.Document) ConfigSource.toml("topology.toml", text);
    var file = TopologyFile.of(document, root, false);
    file.topology().prepareCredentials();
    return file;
  }

  @Override
  public void close() throws IOException {
    server.stop(true);
    Files.delete(root.resolve("ssh-key"));
    Files.delete(root.resolve("known-hosts"));
  }
}
