package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.backup.cluster.LogIndexReader;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.backup.history.OwnHistory;
import dev.cairn.backup.restore.FilteredSource;
import dev.cairn.backup.restore.KeyFilter;
import dev.cairn.backup.restore.LaterPuts;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.schedule.RestoreChoice;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.tools.undo.RangeState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Reads states of a range from the backups of the cluster's schedule, into temporary files. They
/// can be used until it is closed.
final class UndoBackups implements AutoCloseable {
  private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(1);

  private final Env env;
  private final Console console;
  private final ClusterConnection cluster;
  private final Flags flags;
  private final List<ScratchEngine> states = new ArrayList<>();
  private String acceptedLoss = "";

  /// The options for reading the backups.
  static final class Flags {
    @Mixin private final StorageFlags storage = new StorageFlags();

    @Option(
        names = "--storage",
        paramLabel = "URL",
        description =
            "The storage of the backup schedule, if this machine reaches it under another URL or needs credentials.")
    private @Nullable String url;

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Option(
        names = "--temp-dir",
        paramLabel = "DIR",
        description =
            "Where to keep the range's earlier values. Default: the system's temporary directory.")
    private Path tempDir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
        names = "--allow-incomplete",
        description =
            "Go on although the backups or the stores may lack data, as in a gap of raw data.")
    private boolean allowIncomplete;
  }

  /// The keys to read.
  ///
  /// @param nowSeconds the cluster's Unix time
  record Keys(KeyFilter.InRange filter, KeyCodec codec, LongSupplier nowSeconds) {}

  UndoBackups(Env env, Console console, ClusterConnection cluster, Flags flags) {
    this.env = env;
    this.console = console;
    this.cluster = cluster;
    this.flags = flags;
  }

  /// Flushes the log, and returns a timestamp at which it has every write acknowledged before.
  long flush() {
    var _ = storage();
    var flush = ClusterLogFlush.run(cluster, env.clock(), FLUSH_TIMEOUT);
    if (!flush.complete()) {
      throw failure("the log backup cannot be flushed; 'cairn log flush' shows why");
    }
    return flush.targetTs();
  }

  /// Flushes a running log that has not reached `timestamp`.
  void flushUpTo(long timestamp) {
    var status = new LogTaskAdmin(cluster.pd()).status();
    var task = status.getTask();
    boolean isRunning = status.hasTask() && !task.getPaused() && !task.getEnded();
    if (isRunning && Timestamps.isBefore(task.getCheckpoint(), timestamp)) {
      var _ = flush();
    }
  }

  /// The wanted state. Throws [CairnException] with the recoverable window if `timestamp` is
  /// outside it.
  ///
  /// @param putsUntilTs keys that were put after `timestamp` and up to this time have the last of
  ///   those values
  RangeState read(Keys keys, long timestamp, long putsUntilTs, ProgressListener progress) {
    return read(
        keys,
        timestamp,
        putsUntilTs,
        progress,
        loss -> {
          acceptIfAllowed(loss, "choose another time, or add --allow-incomplete");
          acceptedLoss = loss;
        });
  }

  /// The same for the start of the undo. Its state may lack only what the wanted one does, or
  /// outdated values would be taken for later writes.
  RangeState readStart(Keys keys, long timestamp, ProgressListener progress) {
    return read(
        keys,
        timestamp,
        timestamp,
        progress,
        loss -> {
          if (!loss.equals(acceptedLoss)) {
            throw failure("at the start of this undo, " + loss + "; run the command again");
          }
        });
  }

  /// Throws [CairnException] with `advice` unless the flags accept a possible loss.
  void acceptIfAllowed(String loss, String advice) {
    if (!flags.allowIncomplete) {
      throw failure(loss + "; " + advice);
    }
  }

  /// The same for a reason why the values that were put after the wanted time are not all known.
  void onPutsMissing(String reason) {
    var loss =
        "keys that were written and deleted after --at may stay missing or get an older value: "
            + reason;
    acceptIfAllowed(loss, "add --allow-incomplete to bring back the others");
    console.note("warning: " + loss);
  }

  /// A state without keys, for values from another source. Its files are encrypted, since the
  /// cluster's may be.
  ScratchRange newState(Keys keys) {
    return newState(keys, RawFormat.V1, true);
  }

  private ScratchRange newState(Keys keys, RawFormat format, boolean isEncrypted) {
    states.add(new ScratchEngine(env, console, flags.tempDir, isEncrypted));
    return new ScratchRange(states.getLast().engine(), keys.codec, format, keys.nowSeconds);
  }

  private RangeState read(
      Keys keys,
      long timestamp,
      long putsUntilTs,
      ProgressListener progress,
      Consumer<String> onLoss) {
    var storage = storage();
    Storages.requireDirectoryExists(storage, env);
    var history = new OwnHistory(cluster.pd());
    var request =
        new RestoreChoice.Request(storage, history.catalog(), OptionalLong.of(timestamp), 0, null);
    var choice =
        RestoreChoice.ofOwnHistory(
            request, config -> Storages.open(config, env), LogIndexReader::read);
    choice.warnings().forEach(warning -> console.note("warning: " + warning));
    var chosenLog = Objects.requireNonNull(choice.log(), "a given time is restored with a log");
    boolean isEncrypted = storage.isEncrypted();
    try (var full = Storages.open(choice.full(), env);
        var log = Storages.open(chosenLog.config(), env);
        var changes = new ScratchEngine(env, console, flags.tempDir, isEncrypted)) {
      history.requireOwn(log);
      var point = new RestoreSource.Point(timestamp, false, keys.filter);
      var source =
          RestoreSource.point(
              full, log, chosenLog.index(), point, changes.engine(), LogIndexReader::fetchAll);
      check(source, keys, onLoss);
      var format = keys.filter.hasRawKeys() ? source.rawFormat() : RawFormat.V1;
      var state = newState(keys, format, isEncrypted);
      state.load(new FilteredSource(source, keys.filter), progress);
      if (putsUntilTs > timestamp) {
        try (var puts = new ScratchEngine(env, console, flags.tempDir, isEncrypted)) {
          new LaterPuts(source.manifest(), chosenLog.index(), keys.filter, timestamp, putsUntilTs)
              .read(log, puts.engine(), LogIndexReader::fetchAll, state::store)
              .ifPresent(this::onPutsMissing);
        }
      }
      return state;
    }
  }

  private void check(RestoreSource source, Keys keys, Consumer<String> onLoss) {
    if (keys.filter.hasRawKeys() && source.rawFormat() == RawFormat.V2 && !keys.codec.isEncoded()) {
      throw failure("a cluster of API V2 has no raw keys of API V1; leave out --api-v1");
    }
    var loss = source.possibleDataLoss();
    if (loss != null) {
      onLoss.accept(loss);
    }
    source.dataWarnings().forEach(warning -> console.note("warning: " + warning));
  }

  /// The schedule's location and key file, unless the flags give others.
  private StorageConfig storage() {
    var schedule = new BackupScheduleClient(cluster, env.clock()).current();
    var url = flags.url != null ? flags.url : schedule == null ? null : schedule.storage().url();
    if (url == null) {
      throw failure(
          "the cluster has no backup schedule; for the backups of an earlier one, give --storage");
    }
    var given = flags.storage.config(url);
    return given.keyFile().isEmpty() && schedule != null
        ? new StorageConfig(given.url(), schedule.storage().keyFile())
        : given;
  }

  private static CairnException failure(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason);
  }

  @Override
  public void close() {
    states.forEach(ScratchEngine::close);
  }
}
