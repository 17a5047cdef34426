package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.FullBackup;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// `cairn backup full`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "full",
    description = {
      "Backs up all transactional data at one timestamp, all raw data, and the keyspaces, resource groups, quotas, placement rules, Region labels and revoked keys.",
      "",
      "The location must be empty, except for a log backup. If it holds an unfinished backup, the command resumes it.",
      "If keys are damaged, it names them, saves the rest, and exits with 1.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn backup full --storage /mnt/backups/monday",
      "  cairn backup full --storage s3://backups/monday --rate-limit 50MiB"
    })
final class FullBackupCommand extends CliCommand {
  /// PD lists all Regions in one document, which takes kilobytes of heap for each.
  private static final int SIZED_REGIONS_MAX = 20_000;

  private static final long RATE_MIN = 1 << 10;

  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final LocationFlags target = new LocationFlags();

  @Option(
      names = "--rate-limit",
      paramLabel = "SIZE",
      description =
          "Bytes of keys and values that each store reads per second, such as 50MiB. Default: no limit.")
  private String rateLimit = "0";

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description =
          "Regions that each store reads at once, from 1 to "
              + FullBackupWorker.THREADS
              + ". Default: 2.")
  private int concurrency = 2;

  @Option(
      names = "--retry-timeout",
      paramLabel = "SECONDS",
      description = "How long to retry without any progress. Default: 120.")
  private int retrySeconds = 120;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    var options = options();
    FullBackup.Result result;
    long startNanos = System.nanoTime();
    try (var connection = cluster.connect(1);
        var progress = new ProgressBar(console());
        var job =
            new RecordedJob(
                connection.pd(), "full backup", options.storage().redactedUrl(), progress)) {
      result = FullBackup.run(connection, SystemEnv.create(), options, job, regionSizes());
      if (result.manifest().incompleteness().isEmpty()) {
        job.succeeded();
      }
    }
    var manifest = result.manifest();
    var location = options.storage().redactedUrl();
    if (json) {
      var report =
          BackupReport.json(location, manifest)
              .put("resumed", result.resumed())
              .put("elapsed_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      say(PdHttpClient.pretty(report));
    } else {
      var outcome = manifest.incompleteness().isEmpty() ? "completed the" : "wrote an incomplete";
      say((result.resumed() ? "resumed and " : "") + outcome + " backup in " + location);
      BackupReport.lines(manifest).forEach(this::say);
    }
    return BackupReport.checkComplete(manifest, this::note);
  }

  /// PD's estimates, in MiB by Region id. Without them, the progress bar counts Regions.
  private Map<Long, Long> regionSizes() {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      var pd = new PdHttpClient(cluster.pd(), http);
      if (pd.regionCount() > SIZED_REGIONS_MAX) {
        return Map.of();
      }
      var sizes = new HashMap<Long, Long>();
      for (var region : pd.regions("/regions")) {
        sizes.put(region.id(), region.approximateKeys() == 0 ? 0 : region.approximateSize());
      }
      return sizes;
    } catch (CairnException _) {
      return Map.of();
    }
  }

  private FullBackup.Options options() {
    long bytesPerSecond;
    try {
      bytesPerSecond = ByteSize.parse(rateLimit).bytes();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec().commandLine(), "--rate-limit must be " + e.getMessage(), e);
    }
    require(
        bytesPerSecond == 0 || bytesPerSecond >= RATE_MIN,
        "--rate-limit must be at least 1KiB, or 0 for no limit; give a unit, as in 50MiB");
    require(
        concurrency >= 1 && concurrency <= FullBackupWorker.THREADS,
        "--concurrency must be from 1 to " + FullBackupWorker.THREADS);
    require(retrySeconds >= 1, "--retry-timeout must be at least 1");
    return new FullBackup.Options(
        target.config(), bytesPerSecond, concurrency, Duration.ofSeconds(retrySeconds));
  }
}
