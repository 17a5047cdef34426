package dev.cairn.cli.ctl;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.tools.io.TextTable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn cert revoked`.
@Command(
    name = "revoked",
    description = "Lists a cluster's revoked keys. Fails if a server does not answer or lacks one.")
public final class RevokedCommand extends CliCommand {
  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Override
  public Integer call() {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      var answers =
          TlsRoutesClient.askAll(
              TlsRoutesClient.ofCluster(cluster.pd(), http), TlsRoutesClient::revoked);
      var copies = answers.stream().flatMap(answer -> Stream.ofNullable(answer.value())).toList();
      var all = copies.stream().reduce(RevokedKeys.NONE, RevokedKeys::with);
      var table = new TextTable("KEY", "COMMON NAME", "SERVERS");
      all.names()
          .forEach((key, name) ->
              table.row(
                  key,
                  name,
                  copies.stream().filter(copy -> copy.contains(key)).count()
                      + " of "
                      + answers.size()));
      table.lines().forEach(this::say);
      int exit = Exit.OK;
      for (var answer : answers) {
        if (answer.value() == null || !all.without(answer.value()).isEmpty()) {
          note(
              answer.server()
                  + ": "
                  + (answer.value() == null ? answer.failure() : "it lacks some of these keys"));
          exit = Exit.FAILED;
        }
      }
      return exit;
    }
  }
}
