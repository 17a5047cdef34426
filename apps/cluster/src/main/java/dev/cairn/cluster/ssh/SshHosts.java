package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Throwables;
import com.google.common.io.Resources;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.tools.io.ErrorLine;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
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

/// Runs `control.sh` on hosts, with one session each. It accepts only host keys from the
/// known-hosts file. Not thread-safe.
final class SshHosts implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(30);

  /// The script's exit status for an error that trying again cannot fix.
  private static final int REFUSED = 3;

  private final SshClient client = SshClient.setUpDefaultClient();
  private final Map<String, ClientSession> sessions = new HashMap<>();
  private final TopologyFile.Settings settings;
  private final Path knownHosts;
  private final boolean locks;
  private final String script;
  private volatile String rejectedKey = "";

  /// @param locks whether each session holds the host's lock, which keeps other commands from
  ///   changing the cluster
  SshHosts(TopologyFile file, boolean locks) throws IOException {
    this.settings = file.settings();
    this.locks = locks;
    this.knownHosts = file.resolve(settings.ssh().knownHosts());
    this.script = Resources.toString(Resources.getResource(SshHosts.class, "control.sh"), UTF_8);
    var known = new KnownHostsServerKeyVerifier(RejectAllServerKeyVerifier.INSTANCE, knownHosts);
    client.setServerKeyVerifier((session, address, key) -> {
      boolean isKnown = known.verifyServerKey(session, address, key);
      rejectedKey = isKnown ? "" : KeyUtils.getFingerPrint(key);
      return isKnown;
    });
    client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
    client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
    // OpenSSH prefers this type, so it may be the only one in the file.
    client.setSignatureFactories(
        client.getSignatureFactories().stream()
            .sorted(Comparator.comparing(type -> !type.getName().equals("ssh-ed25519")))
            .toList());
    var passphrase = FilePasswordProvider.of(System.getenv("CAIRN_SSH_PASSPHRASE"));
    client.setFilePasswordProvider(passphrase);
    if (!settings.ssh().key().isEmpty()) {
      var keys = new FileKeyPairProvider(file.resolve(settings.ssh().key()));
      keys.setPasswordFinder(passphrase);
      client.setKeyIdentityProvider(keys);
    }
    CoreModuleProperties.HEARTBEAT_INTERVAL.set(client, Duration.ofSeconds(10));
    CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.set(client, 3);
    CoreModuleProperties.TCP_NODELAY.set(client, true);
    client.start();
  }

  String script() {
    return script;
  }

  String run(String host, String... arguments) {
    return run(host, InputStream.nullInputStream(), arguments);
  }

  /// Returns the output. Throws [CairnException]; with CONFIG_INVALID if trying again cannot help.
  String run(String host, InputStream input, String... arguments) {
    try (var channel = session(host).createExecChannel(command(arguments))) {
      var out = new ByteArrayOutputStream();
      var err = new ByteArrayOutputStream();
      channel.setIn(input);
      channel.setOut(out);
      channel.setErr(err);
      channel.open().verify(CONNECT_TIMEOUT);
      channel.waitFor(Set.of(ClientChannelEvent.CLOSED), COMMAND_TIMEOUT);
      Integer status = channel.getExitStatus();
      if (status == null) {
        throw new IOException("'" + arguments[0] + "' did not finish");
      }
      if (status != 0) {
        throw new CairnException(
            status == REFUSED ? ErrorCode.CONFIG_INVALID : ErrorCode.REQUEST_FAILED,
            host + ": " + arguments[0] + ": " + ErrorLine.joinLines(err.toString(UTF_8)));
      }
      return out.toString(UTF_8);
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "SSH to " + host + " failed: " + Throwables.getRootCause(e).getMessage(),
          e);
    }
  }

  private ClientSession session(String host) throws IOException {
    var open = sessions.get(host);
    if (open != null && open.isOpen()) {
      return open;
    }
    rejectedKey = "";
    var session =
        client
            .connect(settings.ssh().user(), host, settings.ssh().port())
            .verify(CONNECT_TIMEOUT)
            .getSession();
    try {
      authenticate(host, session);
      if (locks) {
        lock(host, session);
      }
    } catch (IOException | CairnException e) {
      session.close(true);
      throw e;
    }
    sessions.put(host, session);
    return session;
  }

  private void authenticate(String host, ClientSession session) throws IOException {
    try {
      session.auth().verify(CONNECT_TIMEOUT);
    } catch (SshException e) {
      if (!rejectedKey.isEmpty()) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "the host key of %s (%s) is not the one in %s; verify it, and add it by connecting with ssh"
                .formatted(host, rejectedKey, knownHosts),
            e);
      }
      if (e.getDisconnectCode() == SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "%s accepts no key for %s; check ssh.user, ssh.key and CAIRN_SSH_PASSPHRASE"
                .formatted(host, settings.ssh().user()),
            e);
      }
      throw e;
    }
  }

  /// The lock lasts until the channel's input ends with the session.
  private void lock(String host, ClientSession session) throws IOException {
    var channel = session.createExecChannel(command("lock"));
    channel.open().verify(CONNECT_TIMEOUT);
    if (new BufferedReader(new InputStreamReader(channel.getInvertedOut(), UTF_8))
        .lines()
        .noneMatch("locked"::equals)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          host
              + ": "
              + ErrorLine.joinLines(new String(channel.getInvertedErr().readAllBytes(), UTF_8)));
    }
  }

  private String command(String... arguments) {
    return Stream.concat(
            Stream.of("bash", "-c", script, settings.directory() + "/control"),
            Stream.of(arguments))
        .map(SshHosts::quote)
        .collect(joining(" "));
  }

  static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  @Override
  public void close() {
    client.stop();
  }
}
