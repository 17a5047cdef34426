package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.placement.HttpServerList;
import dev.cairn.rpc.tls.KeyHashes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn cert revoke`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "revoke",
    description = "Makes a cluster refuse a certificate's key, and closes its connections.",
    footer = {
      "",
      "This cannot be undone. It succeeds only if every server has confirmed, and is safe to repeat."
    })
public final class RevokeCommand extends CliCommand {
  private static final String HOW_TO_REPLACE =
      "Replace it first: 'cairn cert renew NAME' makes a new key, and 'cairn cluster apply' or a copy of the files gives it to a server. Then revoke the old file in ";

  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Parameters(
      paramLabel = "CERTIFICATE",
      description = "A name in DIR, a PEM file, or the SHA-256 of a public key in hex.")
  private String certificate = "";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the CA and its certificates. Default: certs.")
  private Path directory = Path.of("certs");

  @Option(
      names = "--allow-unreachable",
      description = "Revoke it even if a server that does not answer may be using it.")
  private boolean allowsUnreachable;

  @Override
  public Integer call() {
    var target = RevocationTarget.parse(certificate, directory);
    var tls = cluster.tls();
    var own = tls.credentials().chain();
    require(
        !own.isEmpty(), "revocation needs mutual TLS: pass --ca-path, --cert-path and --key-path");
    if (KeyHashes.of(own.getFirst()).equals(target.key())) {
      throw inUse("this command");
    }
    try (var http = new JsonHttpClient(cluster.timeout(), tls)) {
      var servers = TlsRoutesClient.ofCluster(cluster.pd(), http);
      if (!target.isForClients()) {
        requireUnused(target.key(), Stream.concat(servers.stream(), httpServers(http)).toList());
      }
      requireUnambiguous(servers);
      return revoke(target, servers);
    }
  }

  /// They take revocations from PD, so they are only asked for their keys.
  private Stream<TlsRoutesClient> httpServers(JsonHttpClient http) {
    try (var connection = cluster.connect(1)) {
      return new HttpServerList(connection.pd())
          .read().entrySet().stream()
              .map(server ->
                  new TlsRoutesClient(
                      "the HTTP server at " + server.getKey(), server::getValue, "", http));
    } catch (CairnException e) {
      if (!allowsUnreachable) {
        throw e;
      }
      note("warning: the HTTP servers were not asked whether they use the key: " + e.getMessage());
      return Stream.empty();
    }
  }

  /// After a renewal, a name means the new key, although it is usually the old one that has leaked.
  private void requireUnambiguous(List<TlsRoutesClient> servers) {
    var earlier = RevocationTarget.replacedKeys(certificate, directory);
    if (earlier.isEmpty()) {
      return;
    }
    for (var answer : TlsRoutesClient.askAll(servers, TlsRoutesClient::revoked)) {
      var revoked = answer.value();
      if (revoked != null) {
        earlier.values().removeIf(revoked::contains);
      }
    }
    if (!earlier.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "nothing was revoked: '%s' has several valid keys. Name a file: %s has the current key, and %s the earlier ones"
              .formatted(certificate, directory.resolve(certificate + ".pem"), earlier.keySet()));
    }
  }

  private void requireUnused(String key, List<TlsRoutesClient> servers) {
    var users = new ArrayList<String>();
    var unknown = new ArrayList<String>();
    for (var answer : TlsRoutesClient.askAll(servers, TlsRoutesClient::keysInUse)) {
      if (answer.value() == null) {
        unknown.add(answer.server() + " (" + answer.failure() + ")");
      } else if (answer.value().contains(key)) {
        users.add(answer.server());
      }
    }
    if (!users.isEmpty()) {
      throw inUse(String.join(", ", users));
    }
    if (!unknown.isEmpty() && !allowsUnreachable) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "nothing was revoked: the key may be in use by %s. Pass --allow-unreachable if it is not, or to shut such a server out"
              .formatted(String.join(", ", unknown)));
    }
  }

  private CairnException inUse(String users) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "nothing was revoked: the key is in use by "
            + users
            + ". "
            + HOW_TO_REPLACE
            + directory.resolve("replaced"));
  }

  private int revoke(RevocationTarget target, List<TlsRoutesClient> servers) {
    var keys = new RevokedKeys(Map.of(target.key(), target.name()));
    int confirmed = 0;
    for (var answer : TlsRoutesClient.askAll(servers, server -> server.revoke(keys))) {
      if (answer.value() != null && answer.value().contains(target.key())) {
        confirmed++;
      } else {
        note(answer.server() + " has not confirmed: " + answer.failure());
      }
    }
    if (confirmed < servers.size()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%d of %d servers have confirmed the revocation of %s, and the others may still accept it; repeat this command once the causes above are fixed"
              .formatted(confirmed, servers.size(), target.key()));
    }
    say("revoked %s on all %d servers".formatted(target.key(), confirmed));
    warnOfTokens();
    return Exit.OK;
  }

  private void warnOfTokens() {
    try (var connection = cluster.connect(1)) {
      TokenWarning.print(new AccessTokens(connection.pd()), console());
    } catch (CairnException _) {
      note(TokenWarning.WITHOUT_LIST);
    }
  }
}
