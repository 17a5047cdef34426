package dev.cairn.cli.backup;

import static dev.cairn.cli.terminal.Exit.FAILED;
import static dev.cairn.cli.terminal.Exit.OK;
import static dev.cairn.cli.terminal.Exit.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.Range;
import dev.cairn.tools.undo.MvccHistory;
import dev.cairn.tools.undo.UndoJournal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `cairn undo` and `cairn txn delete --prefix` on a cluster without backups, and the forms of time
/// that the commands take.
final class UndoFromHistoryTest {
  private static UndoFixture db;

  @BeforeAll
  static void start() {
    db = new UndoFixture(ApiVersion.V2);
  }

  @AfterAll
  static void stop() {
    db.close();
  }

  /// Deletes, changes and adds one key, and returns the time before that.
  private static long makeMistake(String prefix) {
    for (var name : new String[] {"deleted", "changed", "same"}) {
      db.put(prefix + name, "old");
    }
    long before = db.now();
    db.delete(prefix + "deleted");
    db.put(prefix + "changed", "new");
    db.put(prefix + "added", "new");
    return before;
  }

  private static String reversalTime(String output) {
    return Pattern.compile("--at (\\d+)")
        .matcher(output)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  @Test
  void aPrefixReturnsToAnEarlierTimeAndThePrintedTimeReversesThat() {
    long before = makeMistake("a/");
    db.put("a0", "outside");
    var mistaken = db.txnPairs("a/");
    var undo = "undo --prefix a/ --at ";

    assertThat(db.run(OK, undo + before + " --dry-run"))
        .contains("Keys to restore: 1, to change: 1, to delete: 1");
    assertThat(db.run(FAILED, undo + before)).contains("not confirmed");
    assertThat(db.txnPairs("a/")).isEqualTo(mistaken);

    var output = db.run(OK, undo + before + " --yes");
    assertThat(output).contains("Keys restored: 1, changed: 1, deleted: 1");
    assertThat(db.txnPairs("a"))
        .isEqualTo(
            Map.of("a/deleted", "old", "a/changed", "old", "a/same", "old", "a0", "outside"));

    db.run(OK, undo + reversalTime(output) + " --yes");
    assertThat(db.txnPairs("a/")).isEqualTo(mistaken);
  }

  @Test
  void missingOnlyChangesAndDeletesNothing() {
    long before = makeMistake("b/");
    db.run(OK, "undo --from b/ --to b0 --missing-only --yes --at " + before);
    assertThat(db.txnPairs("b/"))
        .isEqualTo(
            Map.of("b/deleted", "old", "b/changed", "new", "b/same", "old", "b/added", "new"));
  }

  @Test
  void missingOnlyBringsBackWhatWasWrittenAndDeletedSinceTheTime() {
    db.put("i/updated", "old");
    long before = db.now();
    var last = Map.of("i/updated", "paid", "i/placed", "new", "i/empty", "");
    last.forEach(db::put);
    last.keySet().forEach(db::delete);

    db.run(OK, "undo --prefix i/ --missing-only --yes --at " + before);
    assertThat(db.txnPairs("i/")).isEqualTo(last);
  }

  @Test
  void theHintsSelectTheSameKeysAndKeepLaterWrites() {
    db.cluster.createKeyspace("shop");
    db.run(OK, "txn put j/1 one --keyspace shop");
    var hint = hint(db.run(OK, "txn delete --hex --prefix 6a2f --keyspace shop"));
    db.run(OK, "txn put j/2 two --keyspace shop");

    var output = db.run(OK, hint + " --yes");
    assertThat(db.run(OK, "txn scan --keyspace shop")).isEqualTo("j/1\tone\nj/2\ttwo\n");
    db.run(OK, hint(output) + " --yes");
    assertThat(db.run(OK, "txn scan --keyspace shop")).isEqualTo("j/2\ttwo\n");
    assertThat(db.run(OK, "undo --prefix j/ --at " + reversalTime(output)))
        .contains("nothing to undo among the transactional keys of the keyspace DEFAULT");
  }

  private static String hint(String output) {
    return output.substring(output.lastIndexOf("cairn undo") + "cairn ".length()).strip();
  }

  @Test
  void aSettingThatWouldHaveNoEffectIsRefused() {
    db.run(OK, "ctl gc owner client");
    assertThat(db.run(FAILED, "ctl config set gc-life-time 24h")).contains("owner", "a client");
    db.run(FAILED, "ctl config set schedule.gc-life-time 24h --for 60");
    db.run(OK, "ctl gc owner pd --life-time 48h");
    assertThat(db.run(OK, "ctl config show")).containsPattern("gc-life-time +(48h|2d)");
    db.run(OK, "ctl config set gc-life-time 0s");

    for (var change :
        List.of(
            "high-space-ratio 0.6",
            "high-space-ratio 0.6 --for 60",
            "--store all gc.batch-keys 1",
            "--store all tracing.sample-ratio 0.5")) {
      assertThat(db.run(FAILED, "ctl config set " + change)).contains("no effect");
    }
    assertThat(db.run(FAILED, "ctl config set log.level info --for 60")).contains("limited time");
  }

  @Test
  void topEndsWhenItsOutputIsClosed() {
    var closed = new PrintWriter(Writer.nullWriter());
    closed.close();
    var errors = new StringWriter();
    var top = "ctl top --interval 1 --rounds 3600 --pd " + db.cluster.pdAddresses();

    assertThat(Main.run(new Console(closed, new PrintWriter(errors)), top.split(" ", -1)))
        .isEqualTo(FAILED);
    assertThat(errors.toString()).contains("cannot write to standard output");
  }

  @Test
  void aWriteAfterTheStartStaysEvenIfItLeavesTheSameValue() {
    long before = makeMistake("c/");
    db.put("c/other", "new");
    db.delete("c/same");
    var output =
        db.confirm(
            OK,
            "undo --prefix c/ --at " + before,
            () -> {
              db.put("c/deleted", "briefly");
              db.delete("c/deleted");
              db.put("c/changed", "new");
              db.put("c/added", "newer");
              db.delete("c/same");
            });

    assertThat(output).contains("restored: 0, changed: 0, deleted: 1", "after the start: 4");
    assertThat(db.txnPairs("c/")).isEqualTo(Map.of("c/changed", "new", "c/added", "newer"));
  }

  @Test
  void aLockAfterTheStartIsNoWrite() {
    long before = makeMistake("d/");
    db.confirm(
        OK,
        "undo --prefix d/ --at " + before,
        () ->
            db.client
                .txn()
                .executePessimistic(txn -> {
                  assertThat(txn.batchGet("d/deleted", "d/changed", "d/added")).hasSize(2);
                  txn.put("d0", "commits the locks");
                }));
    assertThat(db.txnPairs("d/"))
        .isEqualTo(Map.of("d/deleted", "old", "d/changed", "old", "d/same", "old"));
  }

  @Test
  void aRerunKeepsTheTimesOfTheFirstRun() {
    long before = makeMistake("e/");
    db.put("e/a", "in a finished batch");
    var stored = MvccHistory.storedRange(db.client.txn().context().codec(), Range.prefix("e/"));
    new UndoJournal(db.connection.pd(), false, stored)
        .save(
            new UndoJournal.Task(
                before, db.now(), 0, ByteString.copyFromUtf8("e/a"), "--at '-1h'"));
    db.put("e/deleted", "old");
    db.put("e/changed", "newer");

    assertThat(db.run(FAILED, "undo --prefix e/ --yes --at -2h"))
        .contains("is unfinished; continue it with --at '-1h'");
    assertThat(db.run(OK, "undo --prefix e/ --yes --at -1h"))
        .contains("Continuing", "deleted: 1", "earlier state again: 1", "after the start: 1");
    assertThat(db.txnPairs("e/"))
        .isEqualTo(
            Map.of(
                "e/a",
                "in a finished batch",
                "e/deleted",
                "old",
                "e/changed",
                "newer",
                "e/same",
                "old"));
    assertThat(db.run(OK, "undo --prefix e/ --abort")).contains("no unfinished undo");
  }

  @Test
  void aRangeDeletionStopsAnUndoWhichHoldsBackGcUntilItIsGivenUp() {
    long before = makeMistake("f/");
    var codec = db.client.txn().context().codec();
    Runnable erase =
        () ->
            db.client
                .txn()
                .context()
                .client()
                .deleteRange(
                    codec.toWire(ByteString.copyFromUtf8("f/d")),
                    codec.toWire(ByteString.copyFromUtf8("f/e")));

    assertThat(db.confirm(FAILED, "undo --prefix f/ --at " + before, erase))
        .contains("deleted with its history", "the undo is unfinished");
    assertThat(db.txnPairs("f/")).containsEntry("f/changed", "new");
    assertThat(db.run(OK, "ctl gc")).contains("cairn-undo-");
    assertThat(db.run(OK, "undo --prefix f/ --abort")).contains("given up");
    assertThat(db.run(FAILED, "undo --prefix f/ --yes --at " + before))
        .contains("deleted with its history", "no backup schedule");
    assertThat(db.run(OK, "ctl gc")).doesNotContain("cairn-undo-");
  }

  @Test
  void aDeletedPrefixOfSeveralBatchesAndRegionsComesBack() {
    db.client
        .txn()
        .execute(txn -> {
          for (int i = 0; i < 1500; i++) {
            txn.put("g/" + i, i == 7 ? "v".repeat(2 << 20) : "v" + i);
          }
          txn.put("g0", "outside");
        });
    db.cluster.txnRegions("DEFAULT").splitAt("g/5");
    var all = db.txnPairs("g");

    var output = db.run(OK, "txn delete --prefix g/");
    assertThat(output).contains("Keys deleted: 1,500");
    assertThat(db.txnPairs("g")).containsOnlyKeys("g0");
    db.run(OK, "undo --prefix g/ --yes --at " + reversalTime(output));
    assertThat(db.txnPairs("g").equals(all)).isTrue();
  }

  @Test
  void flagsTakeDatesAndRelativeTimes() {
    db.put("h/key", "old");
    var date = Timestamps.toInstant(db.now()).plusMillis(1);
    while (!Timestamps.toInstant(db.now()).isAfter(date)) {
      Thread.onSpinWait();
    }
    db.put("h/key", "new");

    assertThat(db.run(OK, "txn get h/key --at " + date)).isEqualTo("old\n");
    assertThat(db.run(OK, "txn scan --prefix h/ --at -1h")).isEmpty();
    assertThat(db.run(OK, "export --txn --prefix h/ --at " + date)).contains("\"old\"");
    assertThat(db.run(OK, "watch h/ --from %s --until %d".formatted(date, db.now())))
        .contains("\"value\":\"new\"")
        .doesNotContain("\"value\":\"old\"");
    assertThat(db.run(OK, "ctl tso " + date))
        .contains("" + Timestamps.ofMillis(date.toEpochMilli()));
    assertThat(db.run(OK, "ctl tso -36500m")).doesNotContain(date.toString().substring(0, 10));
    assertThat(db.run(USAGE, "txn get h/key --at yesterday")).contains("invalid time", "-10m");
  }

  @Test
  void badArgumentsAreRefused() {
    assertThat(db.run(USAGE, "undo --at -1m")).contains("either --prefix or both");
    assertThat(db.run(USAGE, "undo --prefix= --at -1m")).contains("no empty key");
    assertThat(db.run(USAGE, "undo --from z --to z --at -1m")).contains("must be before");
    assertThat(db.run(USAGE, "undo --prefix z")).contains("--at");
    assertThat(db.run(FAILED, "undo --prefix z --at 2999-01-01T00:00:00Z")).contains("future");
    assertThat(db.run(FAILED, "undo --prefix z --at 1772371800")).contains("Unix time");
    assertThat(db.run(FAILED, "undo --prefix z --at 10")).contains("not a timestamp");
    assertThat(db.run(FAILED, "undo --raw --prefix z --at -1s")).contains("no backup schedule");
    assertThat(db.run(USAGE, "txn delete --prefix=")).contains("must not be empty");
    assertThat(db.run(USAGE, "txn delete z --prefix z")).contains("either KEY or --prefix");
    assertThat(db.run(USAGE, "txn delete")).contains("either KEY or --prefix");
  }
}
