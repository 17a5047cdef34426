package dev.cairn.cli.backup;

import static dev.cairn.base.error.InvalidInput.requireValid;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.backup.cluster.PrefixFilter;
import dev.cairn.backup.cluster.RestoreJob;
import dev.cairn.backup.cluster.RestoreTask;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.backup.restore.FilteredSource;
import dev.cairn.backup.restore.KeyFilter;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.env.Env;
import dev.cairn.cli.ctl.RestoredRevocations;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options and the output that `cairn restore full` and `cairn restore point` share.
final class RestoreFlags {
  private static final int CONCURRENCY_MAX = 16;

  /// Long enough for the election of a new leader, and for a write stall to pass.
  private static final Duration RETRY_TIMEOUT_MIN = Duration.ofMinutes(2);

  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final StorageFlags storage = new StorageFlags();

  @Option(
      names = {"--into-prefix", "--prefix"},
      paramLabel = "PREFIX",
      description =
          "Put this prefix in front of every restored key, to restore beside existing data. \\xHH stands for any byte. In API V2 the prefix follows the keyspace id.")
  private @Nullable String prefix;

  @Option(
      names = "--only-prefix",
      paramLabel = "PREFIX",
      description = "Restore only the keys that have this prefix in the backup, in any keyspace.")
  private @Nullable String onlyPrefix;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "Parts of the backup to restore at a time, from 1 to 16. Default: 4.")
  private int concurrency = 4;

  @Option(
      names = "--force-timestamp",
      description =
          "Advance PD's timestamp past the backup even if that is more than a day ahead. This cannot be undone.")
  private boolean forceTimestamp;

  @Option(
      names = "--overwrite",
      description =
          "When continuing an interrupted restore, discard what clients have written to the target since it began.")
  private boolean overwrite;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  ExternalStorage open(String url, Env env) {
    return Storages.open(storage.config(url), env);
  }

  StorageConfig config(String url) {
    return storage.config(url);
  }

  /// The target's unfinished restore, or null.
  @Nullable RestoreTask unfinished() {
    try (var connection = cluster.connect(1)) {
      return RestoreJob.unfinished(connection, cluster.timeout());
    }
  }

  /// Connects to the target for one use.
  <T> T withTarget(Function<PdClient, T> use) {
    try (var connection = cluster.connect(1)) {
      return use.apply(connection.pd());
    }
  }

  /// Selects the keys to restore.
  KeyFilter filter() {
    return PrefixFilter.of(parse(onlyPrefix, "--only-prefix"));
  }

  /// Empty for a flag that is not given.
  private static Key parse(@Nullable String text, String flag) {
    requireValid(!"".equals(text), flag + " must not be empty");
    return text == null ? Key.EMPTY : Key.of(new KeyText(false).bytes(text, flag));
  }

  private RestoreJob.Options options() {
    requireValid(
        concurrency >= 1 && concurrency <= CONCURRENCY_MAX,
        "--concurrency must be between 1 and " + CONCURRENCY_MAX);
    var timeout = cluster.timeout();
    var retryTimeout = timeout.compareTo(RETRY_TIMEOUT_MIN) > 0 ? timeout : RETRY_TIMEOUT_MIN;
    return new RestoreJob.Options(
            parse(prefix, "--into-prefix (or --prefix)"), concurrency, retryTimeout, forceTimestamp)
        .withOnlyPrefix(parse(onlyPrefix, "--only-prefix"))
        .withOverwrite(overwrite);
  }

  /// Connects, restores the source that `openSource` returns, and prints the result.
  ///
  /// @param givenTime see [RestoreTask#givenTime]
  int restore(
      Console console,
      Env env,
      String url,
      ZoneId zone,
      String givenTime,
      Supplier<BackupSource> openSource) {
    var options = options();
    long startNanos = env.clock().monotonicNanos();
    RestoreJob.Result result;
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls());
        var connection = cluster.connectForLoad();
        var progress = new ProgressBar(console);
        // A wrong address fails here, within --timeout, instead of being retried.
        var recorded =
            new RecordedJob(connection.pd(), "restore", storage.config(url).location(), progress)) {
      var admin = new HttpPdAdmin(new PdHttpClient(cluster.pd(), http));
      var job = new RestoreJob(connection, admin, env, options, recorded);
      var source = openSource.get();
      warnIfMeantAsFilter(console, source, options);
      var revocations =
          new RestoredRevocations(
              source.definitions().revokedKeys(), cluster.pd(), cluster.tls(), http);
      revocations.requireUnused();
      result = job.run(source, givenTime);
      revocations.confirm().forEach(warning -> console.note("warning: " + warning));
      recorded.succeeded();
    }
    result.warnings().forEach(warning -> console.note("warning: " + warning));
    double seconds = (env.clock().monotonicNanos() - startNanos) / 1e9;
    var time = new TimeArgument(result.task().restoredTs(), zone);
    console.say(
        json
            ? toJson(result, time, seconds)
            : toText(result, time, seconds) + describe(result.definitions()));
    return Exit.OK;
  }

  private static void warnIfMeantAsFilter(
      Console console, BackupSource source, RestoreJob.Options options) {
    var into = options.prefix();
    if (!into.isEmpty()
        && options.onlyPrefix().isEmpty()
        && new FilteredSource(source, new PrefixFilter(into)).hasKeys()) {
      console.note(
          ("warning: the backup itself has keys under \"%s\". This command selects no keys: it"
                  + " restores all, with that prefix added. To get those keys back, use 'cairn undo';"
                  + " to copy only them, add --only-prefix")
              .formatted(Printable.of(into.bytes())));
    }
  }

  private static String toText(RestoreJob.Result result, TimeArgument time, double seconds) {
    var text =
        String.format(
            Locale.ROOT,
            "Restored and verified %,d keys (%,.1f MiB)%s in %.1f s",
            result.keys(),
            result.bytes() / (double) (1 << 20),
            time.tso() == 0 ? "" : " as of " + time.describe(),
            seconds);
    return result.resumed()
        ? text
            + "; an earlier run had written %d of %d parts"
                .formatted(result.skippedParts(), result.parts())
        : text;
  }

  private static String describe(OptionalInt definitions) {
    var kinds = "resource groups, quotas, placement rules and Region labels";
    if (definitions.isEmpty()) {
      return "\nThe backup has no record of " + kinds + "; create any that the cluster had again";
    }
    return definitions.getAsInt() == 0 ? "" : "\nRestored " + kinds + ": " + definitions.getAsInt();
  }

  private static String toJson(RestoreJob.Result result, TimeArgument time, double seconds) {
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("backup_ts", result.task().backupTs())
            .put("restored_ts", time.tso())
            .put("zone", time.zone().getId())
            .put("commit_ts", result.task().commitTs())
            .put("keys", result.keys())
            .put("bytes", result.bytes())
            .put("checksum", HexFormat.of().toHexDigits(result.checksum()))
            .put("resumed", result.resumed())
            .put("parts", result.parts())
            .put("skipped_parts", result.skippedParts())
            .put("seconds", seconds);
    result
        .definitions()
        .ifPresentOrElse(count -> out.put("definitions", count), () -> out.putNull("definitions"));
    var warnings = out.putArray("warnings");
    result.warnings().forEach(warnings::add);
    return PdHttpClient.pretty(out);
  }
}
