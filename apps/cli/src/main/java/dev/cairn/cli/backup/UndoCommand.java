package dev.cairn.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.raw.RangeFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandHint;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.undo.KeyCounts;
import dev.cairn.tools.undo.Undo;
import dev.cairn.tools.undo.UndoJournal.Task;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn undo`.
@Command(
    name = "undo",
    description = {
      "Returns a prefix or range of a live cluster to an earlier time.",
      "",
      "It reads the stores' history or, for raw keys and for a time that GC has passed, the"
          + " scheduled backups. It shows how many keys it would write, and asks. Keys that are"
          + " written after it has started keep their values. Repeat an interrupted command to"
          + " continue it.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn undo --prefix order/ --at -10m --dry-run",
      "  cairn undo --prefix order/ --at '2026-03-01 14:30:00' --missing-only",
      "  cairn undo --raw --keyspace shop --prefix cfg/ --at -2h --yes"
    })
public final class UndoCommand extends CliCommand {
  private static final String ABORT_ADVICE = "give it up with --abort";

  @Mixin private final DataFlags data = new DataFlags();
  @Mixin private final RangeFlags ranges = new RangeFlags();
  @Mixin private final UndoBackups.Flags backupFlags = new UndoBackups.Flags();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "The time to return to: " + TimeArgument.FORMS + ".")
  private @Nullable String at;

  @Option(names = "--raw", description = "Undo raw keys instead of transactional ones.")
  private boolean raw;

  @Option(names = "--hex", description = "Read --from, --to and --prefix as hexadecimal.")
  private boolean hex;

  @Option(
      names = "--missing-only",
      description =
          "Only bring back the keys that were deleted since --at, each with its last value. Change and delete none.")
  private boolean missingOnly;

  @Option(names = "--dry-run", description = "Show the numbers of keys, and write nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--abort",
      description = "Give up the unfinished undo of this range. The keys that it has written stay.")
  private boolean abort;

  @Override
  public Integer call() {
    require(abort || at != null, "specify the time to return to with --at");
    require(!(abort && dryRun), "specify --abort or --dry-run, not both");
    var range = range();
    var env = SystemEnv.create();
    try (var client = data.connect();
        var cluster = data.cluster().connect(1);
        var backups = new UndoBackups(env, console(), cluster, backupFlags);
        var run =
            new UndoRun(
                new UndoRun.Target(client, cluster, data.keyspace(client), range, raw, missingOnly),
                backups,
                env.clock(),
                this::note)) {
      if (abort || at == null) {
        say(
            run.abort()
                ? "The undo is given up; the keys that it has written stay"
                : "There is no unfinished undo of this range");
      } else {
        startOrContinue(client, run, at);
      }
    }
    return Exit.OK;
  }

  private Range range() {
    require(
        ranges.isBounded(), "specify either --prefix or both --from and --to, and no empty key");
    var range = ranges.range(new KeyText(hex));
    require(
        range.end().map(end -> !Arrays.equals(range.start(), end)).orElse(true),
        "--from must be before --to");
    return range;
  }

  private void startOrContinue(CairnClient client, UndoRun run, String time) {
    var request = "--at '" + time + "'" + (missingOnly ? " --missing-only" : "");
    var unfinished = run.journal().task();
    if (unfinished == null) {
      execute(client, run, newTask(client, run, time, request), false);
    } else if (unfinished.request().equals(request) && hasSameTime(unfinished, time)) {
      say(
          "Continuing the unfinished undo of this range with its earlier times; the numbers are for the rest");
      execute(client, run, unfinished, true);
    } else {
      throw failure(
          "an undo of this range is unfinished; continue it with %s, or %s. It returns to %s"
              .formatted(
                  Printable.of(unfinished.request().getBytes(UTF_8)),
                  ABORT_ADVICE,
                  LogOutput.time(unfinished.wantedTs())),
          null);
    }
  }

  /// A local time means another instant in another zone.
  private static boolean hasSameTime(Task task, String time) {
    return TimeArgument.isRelative(time)
        || TimeArgument.parse(time, ZoneId.systemDefault()).tso() == task.wantedTs();
  }

  private Task newTask(CairnClient client, UndoRun run, String time, String request) {
    long nowTs = client.txn().timestamp();
    long wantedTs = TimeArgument.parse(time, ZoneId.systemDefault(), () -> nowTs).tso();
    if (Timestamps.physicalMillis(wantedTs) == 0) {
      throw failure(time + " is not a timestamp from PD; use " + TimeArgument.FORMS, null);
    }
    if (wantedTs > nowTs) {
      throw failure(
          "%s is in the future; the cluster's time is %s"
              .formatted(LogOutput.time(wantedTs), LogOutput.time(nowTs)),
          null);
    }
    return run.newTask(wantedTs, request, dryRun);
  }

  private void execute(CairnClient client, UndoRun run, Task task, boolean isResumed) {
    boolean isUnfinished = isResumed;
    say("Started at " + LogOutput.time(task.startTs()) + ", for the " + describeKeys(client));
    try (var progress = new ProgressBar(console())) {
      var inputs = run.open(task, progress);
      progress.endPhase();
      var undo = new Undo(inputs.atStart(), inputs.wanted(), missingOnly, task.doneThrough());
      note("Comparing with " + LogOutput.time(task.wantedTs()) + ", from " + inputs.source());
      var plan = undo.count();
      say(
          "Keys to restore: %s, to change: %s, to delete: %s"
              .formatted(number(plan.restored()), number(plan.changed()), number(plan.deleted())));
      if (plan.total() == 0 && !isResumed) {
        note(
            "There is nothing to undo among the %s; check %s--raw and --at"
                .formatted(
                    describeKeys(client), data.keyspace(client) == null ? "" : "--keyspace, "));
      }
      if (dryRun || (plan.total() == 0 && !isResumed)) {
        return;
      }
      confirm();
      run.journal().save(task);
      isUnfinished = true;
      progress.begin("undo", plan.total());
      var result =
          undo.apply(
              client,
              inputs.writer(),
              (keys, bytes, lastKey) -> {
                run.journal().save(task.withDoneThrough(lastKey));
                progress.advance(keys, bytes);
              });
      progress.endPhase();
      var _ = run.journal().clear();
      isUnfinished = false;
      report(result, task);
    } catch (CairnException e) {
      throw isUnfinished
          ? failure(
              "%s; the undo is unfinished: repeat the command to continue, or %s"
                  .formatted(ErrorLine.of(e), ABORT_ADVICE),
              e)
          : e;
    } finally {
      if (isUnfinished) {
        run.keepForNextRun();
      }
    }
  }

  private String describeKeys(CairnClient client) {
    var keyspace = data.keyspace(client);
    return (raw ? "raw" : "transactional")
        + (keyspace == null ? " keys" : " keys of the keyspace " + keyspace);
  }

  private void confirm() {
    if (!yes && !console().ask("Type yes to continue:").equalsIgnoreCase("yes")) {
      throw failure("not confirmed, so no key was written; --yes skips the question", null);
    }
  }

  private void report(KeyCounts result, Task task) {
    say(
        "Keys restored: %s, changed: %s, deleted: %s"
            .formatted(
                number(result.restored()), number(result.changed()), number(result.deleted())));
    if (result.alreadyWanted() > 0) {
      say("Keys that already had their earlier state again: " + number(result.alreadyWanted()));
    }
    if (result.kept() > 0) {
      say("Keys kept because they were written after the start: " + number(result.kept()));
    }
    say(
        "To reverse this, and every later write in the range: cairn undo %s --at %s"
            .formatted(CommandHint.targetOptions(spec()), task.startTs()));
  }

  private static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  private static CairnException failure(String reason, @Nullable Throwable cause) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason, cause);
  }
}
