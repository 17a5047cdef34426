package dev.cairn.cli.server;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.env.SystemLimits;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.embedded.internal.StallingDisk;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.MachineDefaults;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn store`.
@Command(
    name = "store",
    versionProvider = ServerVersion.class,
    sortOptions = false,
    description = {
      "Runs a store, which holds Region replicas and serves client requests.",
      "",
      "The default of three replicas needs at least three stores.",
      ""
    },
    footer = {
      "",
      "An address other than loopback needs TLS, or --set security.allow-plaintext=true.",
      "",
      "Example, where store.toml names the TLS files (docs/operate/deployment.md):",
      "  cairn store --config store.toml --data-dir /var/lib/cairn/store --pd 10.0.1.10:2379 \\",
      "              --addr 10.0.1.11:20160 --status-addr 10.0.1.11:20180 --labels zone=a,host=n1",
      "",
      "On SIGTERM the store transfers its leaders to other stores before it exits."
    })
public final class StoreCommand extends CliCommand {
  @Option(
      names = {"--addr", "-A"},
      paramLabel = "HOST:PORT",
      description = "Listen address for clients and stores. Default: 127.0.0.1:20160.")
  private @Nullable String addr;

  @Option(
      names = "--advertise-addr",
      paramLabel = "HOST:PORT",
      description = "Address advertised to PD, clients and other stores. Default: --addr.")
  private @Nullable String advertiseAddr;

  @Option(
      names = "--status-addr",
      paramLabel = "HOST:PORT",
      description = "HTTP address for /ready, /metrics and /config. Default: 127.0.0.1:20180.")
  private @Nullable String statusAddr;

  @Option(
      names = "--advertise-status-addr",
      paramLabel = "HOST:PORT",
      description =
          "Status address advertised to PD. Default: --status-addr, with the host of --advertise-addr for 0.0.0.0.")
  private @Nullable String advertiseStatusAddr;

  @Option(
      names = {"--data-dir", "--store", "-s"},
      paramLabel = "DIR",
      description = "Data directory, created if missing. Default: data.")
  private @Nullable String dataDir;

  @Option(
      names = {"--pd-endpoints", "--pd-endpoint", "--pd"},
      paramLabel = "HOST:PORT[,...]",
      description = "PD addresses. Default: 127.0.0.1:2379.")
  private List<String> pd = List.of();

  @Option(
      names = {"--labels", "--label"},
      paramLabel = "KEY=VALUE[,...]",
      description = "Location labels, which PD uses to place replicas.")
  private List<String> labels = List.of();

  @Option(
      names = "--capacity",
      paramLabel = "SIZE",
      description = "Disk space that the store may use. Default: the whole disk.")
  private @Nullable String capacity;

  @Mixin private final ServerFlags common = new ServerFlags();

  @Option(names = "--end-with-parent", hidden = true)
  private boolean endWithParent;

  /// For `cairn drill`; see [StallFlag].
  @Option(names = "--stall-flag", hidden = true)
  private @Nullable Path stallFlag;

  @Override
  public Integer call() {
    var withoutEffect = new TreeSet<String>();
    var sources = sources();
    // The defaults depend on the memory limit, which is itself a setting.
    var memory =
        StoreServer.plan(
            TikvDialect.INSTANCE.bind(StoreServerConfig.DEFAULT, withoutEffect, sources));
    var limits = SystemLimits.read();
    var defaults =
        new MachineDefaults(
            limits.cores(), SystemMemory.read().totalBytes(), memory, limits.descriptorsMax());
    var effective =
        TikvDialect.INSTANCE.bind(
            defaults.applyTo(StoreServerConfig.DEFAULT), withoutEffect, sources);
    var env = env();
    // This is the validation of a start. It includes the stored online changes and writes nothing.
    var _ = LiveSettings.open(env.disk(), effective, memory);
    ListenAddresses.check(effective, ListenAddresses.OF_SERVER);
    var security = effective.security();
    if (!common.report(
        console(),
        effective,
        security.tls(),
        StoreServer.advertisedHosts(effective),
        security.rolesPath(),
        security.auditLogPath(),
        withoutEffect)) {
      return Exit.OK;
    }
    var log = effective.log();
    ServerFlags.startLog(log.level(), log.file(), security.redactInfoLog(), withoutEffect);
    if (endWithParent) {
      ServerLifecycle.exitWithParent();
    }
    var store = new ReopeningStore(() -> start(env, effective));
    WatchdogHeartbeats.start();
    NativeHeapTrimmer.start(memory.limit());
    HeapSizer.start(env.loops().open("heap-sizer", store.fatal()::complete));
    return ServerLifecycle.await(store::close, store.fatal());
  }

  private static StoreServer start(Env env, StoreServerConfig config) {
    var server = StoreServer.start(env, config);
    server
        .settings()
        .follow(now -> LogSetup.adjust(now.log().level(), now.security().redactInfoLog()));
    return server;
  }

  private Env env() {
    var env = SystemEnv.create();
    var flag = stallFlag;
    return flag == null
        ? env
        : new Env(
            env.clock(),
            env.random(),
            new StallingDisk(env.disk(), new StallFlag(flag)),
            env.loops());
  }

  /// The configuration file, then the flags.
  ConfigSource[] sources() {
    return common.sources(flags());
  }

  private ConfigSourceBuilder flags() {
    return common
        .settings()
        .with("--addr", "server.addr", addr)
        .with("--advertise-addr", "server.advertise-addr", advertiseAddr)
        .with("--status-addr", "server.status-addr", statusAddr)
        .with("--advertise-status-addr", "server.advertise-status-addr", advertiseStatusAddr)
        .with("--data-dir", "storage.data-dir", dataDir)
        .withAll("--pd-endpoints", "pd.endpoints", pd)
        .withAll("--labels", "server.labels", labels)
        .with("--capacity", "raftstore.capacity", capacity);
  }
}
