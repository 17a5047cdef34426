package dev.cairn.cli.playground;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.server.ServerLifecycle;
import dev.cairn.cli.server.ThreadPriorities;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.embedded.internal.LocalServers;
import dev.cairn.embedded.internal.ReadinessWaiter;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.TempDirectory;
import dev.cairn.tools.tidb.TidbProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn playground`.
@Command(
    name = "playground",
    sortOptions = false,
    description = {
      "Runs a complete cluster, PD and replicated stores, on this machine until Ctrl-C.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn playground                                three stores, temporary data",
      "  cairn playground --data-dir here                keep the data between runs",
      "  cairn playground --separate-processes           one process per server, to test failures",
      "  cairn playground --db.binpath ./tidb-server     with TiDB, for SQL",
      "  cairn playground --pd-port 12379 --store-port 30160 --status-port 30180"
    })
public final class PlaygroundCommand extends CliCommand {
  /// The start of the line that reports a running cluster.
  public static final String READY = "Cairn is ready";

  private final PlaygroundTidb tidb = new PlaygroundTidb();
  private final long started = System.nanoTime();

  @Option(names = "--stores", paramLabel = "N", description = "Number of stores. Default: 3.")
  private int stores = 3;

  @Option(
      names = "--api-version",
      paramLabel = "N",
      description = "1, or 2 for keyspaces and for TTL together with transactions. Default: 1.")
  private @Nullable Integer apiVersion;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory. Default: a temporary directory, removed on exit.")
  private @Nullable Path dataDir;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Address to listen on. With 0.0.0.0, as in a container, the servers still advertise 127.0.0.1. Default: 127.0.0.1.")
  private String host = "127.0.0.1";

  @Option(
      names = "--allow-plaintext",
      description =
          "Allow a --host other than loopback. Anyone who can reach it can use and destroy all data.")
  private boolean allowPlaintext;

  @Option(
      names = "--pd-port",
      paramLabel = "PORT",
      description = "PD's client port. Default: 2379.")
  private int pdPort = 2379;

  @Option(
      names = "--store-port",
      paramLabel = "PORT",
      description = "Port of the first store; further stores take the next ports. Default: 20160.")
  private int storePort = 20_160;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description = "Status port of the first store. Default: 20180.")
  private int statusPort = 20_180;

  @Option(
      names = "--kv.config",
      paramLabel = "FILE",
      description = "TOML configuration file for every store.")
  private @Nullable Path kvConfig;

  @Option(
      names = "--pd.config",
      paramLabel = "FILE",
      description = "TOML configuration file for PD.")
  private @Nullable Path pdConfig;

  @Mixin private final PlaygroundHttp http = new PlaygroundHttp();

  @Mixin private final TidbOptions tidbOptions = new TidbOptions();

  @Option(names = "--separate-processes", description = "Run PD and each store in its own process.")
  private boolean separateProcesses;

  @Option(
      names = "--rehearse",
      paramLabel = "DIR",
      hidden = true,
      description =
          "Run a short AOT training workload, unpack native libraries into DIR, and exit.")
  private @Nullable Path rehearse;

  /// For the AOT training: the configuration files name certificates, and there is no HTTP API.
  @Option(names = "--tls", hidden = true)
  private boolean tls;

  @Option(names = "--end-with-parent", hidden = true)
  private boolean endWithParent;

  @Override
  public Integer call() {
    requireValid(stores >= 1, "--stores must be at least 1");
    if (endWithParent) {
      ServerLifecycle.exitWithParent();
    }
    var ports = new PlaygroundConfig.Ports(host, pdPort, storePort, statusPort);
    PortCheck.checkAllFree(ports, stores);
    tidbOptions.check();
    var keptDir = dataDir;
    var dir =
        keptDir == null ? TempDirectory.create("cairn-playground-") : keptDir.toAbsolutePath();
    var cluster = new CompletableFuture<PlaygroundCluster>();
    var stopped = new AtomicBoolean();
    Runnable shutdown =
        () -> {
          if (stopped.compareAndSet(false, true)) {
            tidb.stop();
            http.stop();
            if (cluster.isDone()) {
              flushLog(ports.advertised(pdPort).toString());
              cluster.join().stop();
            }
            if (keptDir == null) {
              TempDirectory.remove(dir, this::note);
            }
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown, "shutdown"));
    try {
      var config =
          PlaygroundConfig.of(
              dir,
              stores,
              ports,
              new PlaygroundConfig.ConfigFiles(kvConfig, pdConfig),
              apiVersion,
              new PlaygroundConfig.Security(allowPlaintext, tls));
      if (!config.withoutEffect().isEmpty()) {
        note("warning: " + ConfigDialect.warning(config.withoutEffect()));
      }
      LogSetup.toFile(config.log("playground"), "info");
      LogSetup.adjust("info", config.redactsLog());
      var running =
          separateProcesses
              ? new MultiProcessCluster(config, console())
              : new InProcessCluster(config);
      cluster.complete(running);
      return run(config, running);
    } finally {
      shutdown.run();
    }
  }

  private void flushLog(String pd) {
    try (var connection = ClusterConnection.connect(List.of(pd), Duration.ofSeconds(2), 1)) {
      ClusterLogFlush.beforeShutdown(connection, SystemEnv.create().clock())
          .ifPresent(warning -> note("warning: " + warning));
    }
  }

  private int run(PlaygroundConfig config, PlaygroundCluster cluster) {
    note("starting PD on " + config.pdAddress());
    cluster.startPd();
    if (separateProcesses) {
      await(config, cluster, ReadinessWaiter::awaitPd);
    }
    LocalServers.startStores(
        stores,
        n -> {
          var server = config.stores().get(n).server();
          note("starting store-" + (n + 1) + " on " + server.addr());
          cluster.startStore(n);
        });
    await(config, cluster, waiter -> waiter.await(missing -> note("  waiting: " + missing)));
    if (rehearse != null) {
      AotTrainingRun.run(config.pdAddress(), rehearse);
      return Exit.OK;
    }
    var tidbConfig = tidbOptions.toConfig(config);
    printReady(
        config,
        tls ? "none" : http.start(config),
        tidbConfig == null ? null : tidb.start(tidbConfig, console()));
    ThreadPriorities.adjust();
    var cause = awaitFailure(cluster);
    throw new CairnException(
        ErrorCode.REQUEST_FAILED, "the playground stopped: " + ErrorLine.of(cause), cause);
  }

  private Throwable awaitFailure(PlaygroundCluster cluster) {
    if (cluster.exitsOnFailure()) {
      return cluster.failure().applyToEither(tidb.failure(), cause -> cause).join();
    }
    note("cairn: " + tidb.failure().join().getMessage());
    return new CompletableFuture<Throwable>().join();
  }

  private void await(
      PlaygroundConfig config, PlaygroundCluster cluster, Consumer<ReadinessWaiter> wait) {
    var goal =
        new ReadinessWaiter.Goal("playground", stores, config.replicas(), /* allRegions= */ false);
    try (var connection =
        ClusterConnection.connect(
            List.of(config.pdAddress()),
            Duration.ofSeconds(2),
            1,
            Tls.once(config.stores().getFirst().security().tls()))) {
      wait.accept(new ReadinessWaiter(connection.pd(), goal, cluster.failure()));
    }
  }

  private void printReady(PlaygroundConfig config, String httpUrl, @Nullable TidbProcess sql) {
    var took = Duration.ofNanos(System.nanoTime() - started);
    say("");
    say(
        READY
            + " after %d.%d s: %d stores, %d replicas per Region."
                .formatted(took.toSeconds(), took.toMillisPart() / 100, stores, config.replicas()));
    say("");
    say("  dashboard http://" + config.pdAddress() + "/dashboard/");
    say("  PD        " + config.pdAddress() + "   (give this address to clients)");
    say("  HTTP API  " + httpUrl);
    for (int n = 0; n < stores; n++) {
      var server = config.stores().get(n).server();
      say(
          "  store %-3d %s   http://%s/ready?verbose"
              .formatted(n + 1, server.addr(), server.statusAddr()));
    }
    if (sql != null) {
      say("  TiDB      " + TidbProcess.HOST + ":" + sql.config().port());
    }
    say("  data      " + config.dir() + (dataDir == null ? "   (removed on exit)" : "   (kept)"));
    say("");
    say("Try, in another terminal:");
    if (sql != null) {
      say("  " + sql.mysqlCommand());
    }
    // Even for the default address, because a saved context may name another cluster.
    var pd = " --pd " + config.pdAddress();
    if (config.stores().getFirst().storage().apiVersion() == 2) {
      pd += " --keyspace DEFAULT";
    }
    say("  ./cairn raw put" + pd + " greeting hello");
    say("  ./cairn raw get" + pd + " greeting");
    say("  curl " + httpUrl + "/v1/raw/get -d '{\"key\": \"greeting\"}'");
    say("");
    say("Press Ctrl-C to stop.");
  }
}
