package dev.cairn.cli.http;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cli.server.ServerFlags;
import dev.cairn.cli.server.ServerLifecycle;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
  private static final PlaintextCheck STATUS_CHECK =
      new PlaintextCheck(
          "pass --ca-path, --cert-path and --key-path, or allow this with --set %s=true"
              .formatted(PlaintextCheck.SETTING));

  @Option(
      names = "--addr",
      paramLabel = "HOST:PORT",
      description = "Address to listen on. Default: 127.0.0.1:8379.")
  private @Nullable String address;

  @Option(
      names = "--status-addr",
      paramLabel = "HOST:PORT",
      description =
          "Address for /ready, /livez and /metrics. With it, the server waits for the cluster at its start. Default: none.")
  private @Nullable String statusAddress;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace of requests that name none. Default: DEFAULT on API V2.")
  private @Nullable String keyspace;

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "PD addresses. Default: 127.0.0.1:2379.")
  private List<String> pd = List.of("127.0.0.1:2379");

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "Timeout of a request in the cluster, including retries. Default: 10s.")
  private @Nullable String timeout;

  @Option(
      names = "--ca-path",
      paramLabel = "FILE",
      description = "CA certificate (PEM) of the cluster and the callers.")
  private @Nullable String caPath;

  @Option(
      names = "--cert-path",
      paramLabel = "FILE",
      description = "This server's certificate (PEM).")
  private @Nullable String certPath;

  @Option(
      names = "--key-path",
      paramLabel = "FILE",
      description = "Private key (PEM) for --cert-path.")
  private @Nullable String keyPath;

  @Mixin private final ServerFlags common = new ServerFlags();

  /// A server that has not started yet.
  public static HttpApiServer newServer(
      HostPort listen, List<String> pd, Duration timeout, TlsConfig tls, String keyspace) {
    return new HttpApiServer(
        new HttpApiConfig(
            listen,
            pd,
            new ClusterFlags(pd, timeout, tls).tls(),
            members -> new ClusterFlags(members, timeout, tls).clientBuilder(),
            keyspace,
            timeout,
            HttpApiConfig.REQUEST_TIMEOUT));
  }

  @Override
  public Integer call() {
    var settings =
        ConfigBinder.bind(ConfigRecords.defaults(HttpSettings.class), common.sources(flags()));
    var listen = HostPort.parse(settings.addr(), "--addr");
    var status =
        settings.statusAddr().isEmpty()
            ? null
            : HostPort.parse(settings.statusAddr(), "--status-addr");
    var tls = settings.security().tls();
    if (tls.caPath().isEmpty() || tls.certPath().isEmpty()) {
      HttpApiServer.requireLoopback(listen);
      if (status != null && !settings.security().allowPlaintext()) {
        STATUS_CHECK.requireLoopback("status-addr", status);
      }
    }
    if (!common.report(console(), settings, tls, List.of(), "", "", List.of())) {
      return Exit.OK;
    }
    try (var server = newServer(listen, pd, settings.timeout(), tls, settings.keyspace())) {
      ServerFlags.startLog(settings.log().level(), settings.log().file(), false, List.of());
      if (status != null) {
        server.serveStatus(status);
      }
      note("serving " + server.start());
      return ServerLifecycle.await(server::close, server.fatal());
    }
  }

  private ConfigSourceBuilder flags() {
    return common
        .settings()
        .with("--addr", "addr", address)
        .with("--status-addr", "status-addr", statusAddress)
        .with("--keyspace", "keyspace", keyspace)
        .with("--timeout", "timeout", timeout)
        .with("--ca-path", "security.ca-path", caPath)
        .with("--cert-path", "security.cert-path", certPath)
        .with("--key-path", "security.key-path", keyPath);
  }
}
