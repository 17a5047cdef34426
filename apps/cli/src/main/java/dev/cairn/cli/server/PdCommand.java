package dev.cairn.cli.server;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.log.LogLevelRoute;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.pd.PdConfigCheck;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.config.PdDialect;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn pd`.
@Command(
    name = "pd",
    versionProvider = ServerVersion.class,
    sortOptions = false,
    description = {
      "Runs a member of the Placement Driver (PD).",
      "",
      "PD tracks the cluster's stores and Regions, schedules replicas and allocates timestamps."
          + " Clients connect to its address.",
      ""
    },
    footer = {
      "",
      "An address other than loopback needs TLS, or --set security.allow-plaintext=true.",
      "In these examples, pd.toml names the TLS files; see docs/operate/deployment.md.",
      "",
      "A single member:",
      "  cairn pd --config pd.toml --data-dir /var/lib/cairn/pd \\",
      "    --client-urls https://0.0.0.0:2379 --advertise-client-urls https://10.0.1.10:2379",
      "",
      "The first of three members, which tolerate one failure (start the others likewise):",
      "  cairn pd --config pd.toml --name pd1 \\",
      "    --client-urls https://10.0.1.1:2379 --peer-urls https://10.0.1.1:2380 --initial-cluster \\",
      "    pd1=https://10.0.1.1:2380,pd2=https://10.0.1.2:2380,pd3=https://10.0.1.3:2380",
      "",
      "A new member of a running cluster; it votes once it has caught up. List members with",
      "'cairn ctl member' and remove one with 'cairn ctl member delete':",
      "  cairn pd --config pd.toml --name pd4 \\",
      "    --client-urls https://10.0.1.4:2379 --peer-urls https://10.0.1.4:2380 \\",
      "    --join https://10.0.1.1:2379,https://10.0.1.2:2379"
    })
public final class PdCommand extends CliCommand {
  @Option(names = "--name", paramLabel = "NAME", description = "Name of this member. Default: pd.")
  private @Nullable String name;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory, created if missing. Default: pd.")
  private @Nullable String dataDir;

  @Option(
      names = "--client-urls",
      paramLabel = "URL",
      description = "URL to listen on for clients and stores. Default: http://127.0.0.1:2379.")
  private @Nullable String clientUrls;

  @Option(
      names = "--advertise-client-urls",
      paramLabel = "URL",
      description = "Client URL advertised to clients and stores. Default: --client-urls.")
  private @Nullable String advertiseClientUrls;

  @Option(
      names = "--peer-urls",
      paramLabel = "URL",
      description = "URL to listen on for other PD members. Not needed for a single member.")
  private @Nullable String peerUrls;

  @Option(
      names = "--advertise-peer-urls",
      paramLabel = "URL",
      description = "Peer URL advertised to other PD members. Default: --peer-urls.")
  private @Nullable String advertisePeerUrls;

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL[,...]",
      description =
          "Names and peer URLs of the members of a new cluster, or of members that have moved."
              + " Default: only this member.")
  private @Nullable String initialCluster;

  @Option(
      names = "--join",
      paramLabel = "URL[,...]",
      description = {
        "Client URLs of an existing PD cluster to join. A member that has already joined just"
            + " restarts."
      })
  private @Nullable String join;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "PEM file with the trusted CA certificates.")
  private @Nullable String cacert;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with this member's certificate.")
  private @Nullable String cert;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "PEM file with the certificate's private key.")
  private @Nullable String key;

  @Option(
      names = "--force-new-cluster",
      description =
          "Continue the cluster with only this member, after a majority of the members is lost"
              + " for good. Applied once; refused while another member is running.")
  private @Nullable Boolean forceNewCluster;

  @Mixin private final ServerFlags common = new ServerFlags();

  @Option(names = "--end-with-parent", hidden = true)
  private boolean endWithParent;

  @Override
  public Integer call() {
    var withoutEffect = new TreeSet<String>();
    var config = bind(withoutEffect);
    var security = config.security();
    PdConfigCheck.check(config, SystemEnv.create().disk());
    ListenAddresses.check(config, ListenAddresses.OF_SERVER);
    if (!common.report(
        console(),
        config,
        security.tls(),
        PdConfigCheck.certificateHosts(config),
        security.rolesPath(),
        security.auditLogPath(),
        withoutEffect)) {
      return Exit.OK;
    }
    var log = config.log();
    ServerFlags.startLog(log.level(), log.file(), security.redactInfoLog(), withoutEffect);
    if (endWithParent) {
      ServerLifecycle.exitWithParent();
    }
    var logLevelRoute = LogLevelRoute.of(security.redactInfoLog());
    var server = PdServer.start(SystemEnv.create(), config, List.of(logLevelRoute));
    var fatal = new CompletableFuture<Throwable>();
    var _ = server.failure().whenComplete((_, thrown) -> fatal.complete(thrown));
    return ServerLifecycle.await(server::close, fatal, PdServer::wasRemoved);
  }

  /// With a certificate, the default client URL has the scheme `https`.
  PdConfig bind(Collection<String> withoutEffect) {
    var sources = common.sources(flags());
    var defaults = PdConfig.defaults();
    var bound = PdDialect.INSTANCE.bind(defaults, withoutEffect, sources);
    if (bound.security().certPath().isEmpty()) {
      return bound;
    }
    var https =
        new ConfigSourceBuilder()
            .with("--cert", "client-urls", defaults.clientUrls().replace("http:", "https:"))
            .build(null);
    return PdDialect.INSTANCE.bind(ConfigBinder.bind(defaults, https), withoutEffect, sources);
  }

  private ConfigSourceBuilder flags() {
    return common
        .settings()
        .with("--name", "name", name)
        .with("--data-dir", "data-dir", dataDir)
        .with("--client-urls", "client-urls", clientUrls)
        .with("--advertise-client-urls", "advertise-client-urls", advertiseClientUrls)
        .with("--peer-urls", "peer-urls", peerUrls)
        .with("--advertise-peer-urls", "advertise-peer-urls", advertisePeerUrls)
        .with("--initial-cluster", "initial-cluster", initialCluster)
        .with("--join", "join", join)
        .with("--cacert", "security.cacert-path", cacert)
        .with("--cert", "security.cert-path", cert)
        .with("--key", "security.key-path", key)
        .with("--force-new-cluster", "force-new-cluster", forceNewCluster);
  }
}
