package dev.cairn.cluster.ssh;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.keyverifier.KnownHostsServerKeyVerifier;
import org.apache.sshd.client.keyverifier.RejectAllServerKeyVerifier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.FileKeyPairProvider;
import org.apache.sshd.core.CoreModuleProperties;

/// A direct connection through Apache MINA, for machines without OpenSSH and keys that it does not
/// use. It accepts only host keys from the known-hosts file.
final class BuiltInConnection implements SshConnection {
  private static final int DEFAULT_PORT = 22;

  private final SshClient client;
  private final ClientSession session;

  private BuiltInConnection(SshClient client, ClientSession session) {
    this.client = client;
    this.session = session;
  }

  /// Throws [CairnException] (CONFIG_INVALID) if trying again cannot help.
  static SshConnection open(String host, TopologyFile file, Map<String, String> environment)
      throws IOException {
    var client = client(file, environment);
    try {
      return new BuiltInConnection(client, logIn(client, host, file));
    } catch (IOException | CairnException e) {
      client.stop();
      throw e;
    }
  }

  private static SshClient client(TopologyFile file, Map<String, String> environment) {
    var client = SshClient.setUpDefaultClient();
    client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
    client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
    // OpenSSH prefers this type, so it may be the only one in the file.
    client.setSignatureFactories(
        client.getSignatureFactories().stream()
            .sorted(Comparator.comparing(type -> !type.getName().equals("ssh-ed25519")))
            .toList());
    var passphrase = FilePasswordProvider.of(environment.get(OpenSshConnection.PASSPHRASE));
    client.setFilePasswordProvider(passphrase);
    var key = file.settings().ssh().key();
    if (!key.isEmpty()) {
      var keys = new FileKeyPairProvider(file.resolve(key));
      keys.setPasswordFinder(passphrase);
      client.setKeyIdentityProvider(keys);
    }
    CoreModuleProperties.HEARTBEAT_INTERVAL.set(client, Duration.ofSeconds(10));
    CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.set(client, 3);
    CoreModuleProperties.TCP_NODELAY.set(client, true);
    CoreModuleProperties.NIO_WORKERS.set(client, 1);
    client.start();
    return client;
  }

  private static ClientSession logIn(SshClient client, String host, TopologyFile file)
      throws IOException {
    var ssh = file.settings().ssh();
    var user = ssh.user().isEmpty() ? System.getProperty("user.name", "") : ssh.user();
    var knownHosts =
        file.resolve(ssh.knownHosts().isEmpty() ? "~/.ssh/known_hosts" : ssh.knownHosts());
    var known = new KnownHostsServerKeyVerifier(RejectAllServerKeyVerifier.INSTANCE, knownHosts);
    var rejectedKey = new CompletableFuture<String>();
    client.setServerKeyVerifier((session, address, key) -> {
      boolean isKnown = known.verifyServerKey(session, address, key);
      if (!isKnown) {
        rejectedKey.complete(KeyUtils.getFingerPrint(key));
      }
      return isKnown;
    });
    var session =
        client
            .connect(user, host, ssh.port() == 0 ? DEFAULT_PORT : ssh.port())
            .verify(CONNECT_TIMEOUT)
            .getSession();
    try {
      session.auth().verify(CONNECT_TIMEOUT);
      return session;
    } catch (SshException e) {
      if (rejectedKey.isDone()) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "%s: the host key of %s (%s) is not the one in %s; verify it, and add it by connecting with ssh"
                .formatted(file.locateHost(host), host, rejectedKey.join(), knownHosts),
            e);
      }
      if (e.getDisconnectCode() == SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE) {
        throw new LoginException(
            "%s: %s accepts no key for %s; check ssh.user, ssh.key and %s"
                .formatted(file.locateHost(host), host, user, OpenSshConnection.PASSPHRASE));
      }
      throw e;
    }
  }

  @Override
  public boolean isOpen() {
    return session.isOpen();
  }

  @Override
  public Channel start() throws IOException {
    var channel = session.createExecChannel(COMMAND);
    channel.open().verify(CONNECT_TIMEOUT);
    return new Exec(channel);
  }

  @Override
  public void close() {
    client.stop();
  }

  private record Exec(ChannelExec channel) implements Channel {
    @Override
    public OutputStream input() {
      return channel.getInvertedIn();
    }

    @Override
    public InputStream output() {
      return channel.getInvertedOut();
    }

    @Override
    public InputStream errors() {
      return channel.getInvertedErr();
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public OptionalInt awaitExit() {
      channel.waitFor(Set.of(ClientChannelEvent.CLOSED), 0);
      Integer status = channel.getExitStatus();
      return status == null ? OptionalInt.empty() : OptionalInt.of(status);
    }

    @Override
    public void close() {
      channel.close(false);
    }
  }
}
