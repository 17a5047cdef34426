package dev.cairn.sim.workload;

import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.restore.RestoreWindow;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.sim.check.BreakKeyHistory;
import dev.cairn.sim.check.CommitHistory;
import dev.cairn.sim.check.RawWriteHistory;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.SimBackup;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The backup workload. While clients write, it starts a log backup, takes a full backup, and
/// sometimes pauses the task. At the end it restores to many timestamps, from the final storage and
/// from earlier states of it, and compares each result with the clients' histories. If the task has
/// failed at a break in history, only the timestamps before that break are restored.
///
/// Used by the simulation thread and the fibers of one client process.
public final class BackupScenario {
  private static final long SECOND = 1_000_000_000L;
  private static final int EARLIER_STATES = 8;
  private static final int RANDOM_TIMESTAMPS = 6;
  private static final String FINAL_STORAGE = "the final storage";
  private static final String WINDOW_INVARIANT =
      "the window ends before a break exactly if the log backup has failed at it";
  private static final Pattern DELETION_ERROR =
      Pattern.compile("deleted with its history \\(timestamp (\\d+)\\)");

  private final Workload.Client client;
  private final SimBackup backup;
  private final BackupOperator operator;
  private final CommitHistory commits = new CommitHistory();
  private final RawWriteHistory raw = new RawWriteHistory();
  private final BreakKeyHistory breakKeys = new BreakKeyHistory();
  private boolean clientsDone;
  private boolean done;
  private String step = "starting the task";
  private long windowStart;
  private int restores;

  BackupScenario(Workload.Client client) {
    this.client = client;
    this.backup = client.cluster().backup();
    this.operator = new BackupOperator(client);
  }

  Workload newTxnWorkload(Workload.Client writer) {
    return new BackupTxnWorkload(writer, commits);
  }

  Workload newRawWorkload(Workload.Client writer) {
    return new BackupRawWorkload(writer, raw, backup::latestTs);
  }

  Workload newFlushWorkload(Workload.Client caller) {
    return new ForceFlushWorkload(caller, backup, raw);
  }

  /// It removes keys only after the full backup, since a restore could not undo that otherwise.
  Workload newBreakWorkload(Workload.Client writer) {
    return new BreakWorkload(writer, breakKeys, () -> windowStart != 0);
  }

  /// GC that goes through PD, whose barriers hold it back.
  Workload newGcWorkload(Workload.Client collector) {
    return new GcWorkload(
        collector,
        target ->
            collector
                .session()
                .callPd(pd -> pd.logTasks().advanceGc(target))
                .ifPresent(collector.cluster()::advanceGcSafePoint));
  }

  /// @param lengthNanos how long the clients write
  void start(long lengthNanos) {
    Objects.requireNonNull(client.machine().process()).spawn("backup", () -> run(lengthNanos));
  }

  /// Ends the storage failures and starts the checks. Call it when all clients have finished.
  public void finish() {
    backup.heal();
    clientsDone = true;
  }

  /// Whether all checks have run.
  public boolean isDone() {
    return done;
  }

  /// What it is waiting for.
  public String progress() {
    return step + "; the checkpoint in external storage is " + backup.log().checkpoint();
  }

  /// The number of restores that were checked.
  public int restores() {
    return restores;
  }

  int commits() {
    return commits.commitTimestamps().size();
  }

  private void run(long lengthNanos) {
    var fiber = client.cluster().world().fiber();
    fiber.sleep(client.random().logUniform(SECOND / 10, Math.max(SECOND, lengthNanos / 4)));
    operator.startTask();
    fiber.sleep(client.random().logUniform(1_000_000, Math.max(SECOND, lengthNanos / 4)));
    step = "taking the full backup";
    var earlier = raw.lastAcknowledged(_ -> true);
    var full = operator.takeFullBackup();
    windowStart = window(full, backup.log().storage()).from();
    earlier.forEach(write -> write.markBackedUp(windowStart));
    boolean pauses = client.random().nextBoolean(0.3);
    while (!clientsDone) {
      fiber.sleep(client.random().between(SECOND, 4 * SECOND));
      operator.setPaused(pauses && client.random().nextBoolean(0.2));
    }
    checkAtEnd(full);
    step = "stopping the task";
    operator.stopTask();
    done = true;
  }

  private void checkAtEnd(FullManifest full) {
    step = "reading the raw keys";
    var finalRaw = readRaw();
    step = "waiting for the breaks to end";
    operator.setPaused(false);
    operator.awaitEndOfBreaks();
    var imported = readImported();
    step = "waiting for the checkpoint";
    // The first wait makes all raw writes durable; the second passes their stamps.
    operator.awaitCheckpoint();
    operator.awaitCheckpoint();
    // A request whose client has given up may have changed some meanwhile.
    imported.entrySet().retainAll(readImported().entrySet());
    var error = operator.taskError();
    long windowEnd = windowEnd(full, backup.log().storage(), backup.log().checkpoint());
    checkRestores(full, windowEnd);
    var window = window(full, backup.log().storage());
    if (!error.isEmpty()) {
      checkFailure(error, window);
    } else if (window.describeBreak().isPresent()) {
      checkEndWithoutFailure(window);
    } else {
      check(
          backup.log().storage(),
          FINAL_STORAGE,
          windowEnd,
          restored -> {
            restored.checkRawEquals(finalRaw);
            restored.checkBreakKeysEqual(imported);
          });
    }
  }

  private Map<String, Optional<String>> readRaw() {
    var values = new TreeMap<String, Optional<String>>();
    for (var key : raw.keys()) {
      while (!values.containsKey(key)) {
        if (client.session().run(new RegisterCall.Get(key), false)
            instanceof RegisterOutcome.Read(var value)) {
          values.put(key, value);
        }
      }
    }
    return values;
  }

  private Map<String, Optional<String>> readImported() {
    var destroyable = client.cluster().breaks().destroyablePrefix();
    return operator.read(
        breakKeys.keys().stream().filter(key -> !key.startsWith(destroyable)).toList());
  }

  private static RestoreWindow window(FullManifest full, ExternalStorage log) {
    return RestoreWindow.of(full, LogBackupIndex.read(log));
  }

  /// Only a break may end the window before the checkpoint.
  private static long windowEnd(FullManifest full, ExternalStorage log, long checkpoint) {
    return LogEvents.BREAKS.list(log).isEmpty()
        ? checkpoint
        : Math.min(checkpoint, window(full, log).to());
  }

  private void checkFailure(String error, RestoreWindow window) {
    var cluster = client.cluster();
    cluster.trace().event(client.machine().name(), Kind.ORDER, 0, 0, "log backup fails: " + error);
    var named = DELETION_ERROR.matcher(error);
    if (!named.find() || !(hasDeletionTimedOut() || breakKeys.mayHaveUnloggedDeletion())) {
      cluster.reportViolation("the log backup fails only at a deletion that it may lack", error);
    } else if (window.describeBreak().isEmpty() || window.to() >= Long.parseLong(named.group(1))) {
      cluster.reportViolation(WINDOW_INVARIANT, window + " after " + error);
    }
  }

  private boolean hasDeletionTimedOut() {
    return client.cluster().breaks().changes().stream()
        .anyMatch(one -> one.info().cause() == Cause.RANGE_DELETION && one.hasTimedOut());
  }

  /// A store may end the log at a deletion that has timed out, and die before it tells PD. If that
  /// deletion is then reported after all, the task goes on, and only the storage shows the end.
  private void checkEndWithoutFailure(RestoreWindow window) {
    if (!hasDeletionTimedOut()) {
      client.cluster().reportViolation(WINDOW_INVARIANT, "the task runs, but has " + window);
    }
  }

  private void checkRestores(FullManifest full, long windowEnd) {
    if (windowEnd < windowStart) {
      return;
    }
    var log = backup.log();
    var random = client.random();
    // An earlier state is what a disaster at that moment would have left.
    var earlier = new ArrayList<>(log.advances());
    earlier.removeIf(advance -> advance.checkpoint() < windowStart);
    for (int i = 0; i < EARLIER_STATES && !earlier.isEmpty(); i++) {
      var advance = earlier.remove(random.nextInt(earlier.size()));
      var state = "the storage after " + advance.changes() + " changes";
      var storage = log.storageAt(advance);
      long ts = windowEnd(full, storage, advance.checkpoint());
      if (ts >= windowStart) {
        check(storage, state, ts, restored -> restored.checkRaw(raw));
      }
    }
    for (long ts : timestampsUpTo(windowEnd)) {
      check(log.storage(), FINAL_STORAGE, ts, restored -> restored.checkRaw(raw));
    }
  }

  /// The start of the window, and timestamps in it: at a commit, just before one, or anywhere.
  private List<Long> timestampsUpTo(long checkpoint) {
    var random = client.random();
    var inWindow =
        commits.commitTimestamps().stream()
            .filter(ts -> ts > windowStart && ts <= checkpoint)
            .toList();
    var timestamps = new ArrayList<>(List.of(windowStart));
    for (int i = 0; i < RANDOM_TIMESTAMPS; i++) {
      timestamps.add(
          i % 3 == 2 || inWindow.isEmpty()
              ? random.between(windowStart, checkpoint)
              : random.pick(inWindow) - i % 3);
    }
    return timestamps;
  }

  private void check(
      ExternalStorage log, String state, long ts, Consumer<RestoreChecker> rawCheck) {
    try (var scratch = backup.newScratchEngine()) {
      var checker =
          new RestoreChecker(
              RestoreSource.point(backup.fullStorage(), log, ts, scratch),
              client.cluster().breaks().prefix());
      checker.checkBreakKeys(breakKeys);
      checker.checkTransactions(
          commits, TxnBankWorkload.accounts(client.cluster().topology().regions()));
      rawCheck.accept(checker);
      checker
          .anomaly(state)
          .map(found -> new Violation(found.invariant(), found.description(), found.evidence()))
          .ifPresent(client.cluster()::reportViolation);
    }
    restores++;
  }
}
