package dev.cairn.cli.http;

import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.server.ServerLifecycle;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.net.channel.HostPort;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn http`.
@Command(
    name = "http",
    sortOptions = false,
    description =
        "Serves the HTTP/JSON API. With a certificate of the role proxy it uses TLS and authenticates its callers; otherwise it listens only on loopback.")
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
public final class HttpCommand extends CliCommand {
  @Option(
      names = "--addr",
      paramLabel = "HOST:PORT",
      description = "Address to listen on. Default: 127.0.0.1:8379.")
  private String address = "127.0.0.1:" + HttpApiConfig.DEFAULT_PORT;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace of requests that name none. Default: none, for API V1.")
  private String keyspace = "";

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  /// A server for the cluster of these flags, not yet started.
  public static HttpApiServer newServer(HostPort listen, ClusterFlags flags, String keyspace) {
    var cluster = flags.resolved();
    return new HttpApiServer(
        new HttpApiConfig(
            listen,
            cluster.pd(),
            cluster.tls(),
            cluster::clientBuilder,
            keyspace,
            cluster.timeout(),
            HttpApiConfig.REQUEST_TIMEOUT));
  }

  @Override
  public Integer call() {
    try (var server = newServer(HostPort.parse(address, "--addr"), flags, keyspace)) {
      LogSetup.toStandardError("info");
      note("serving " + server.start());
      return ServerLifecycle.await(server::close, server.fatal());
    }
  }
}
