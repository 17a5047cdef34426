package dev.cairn.cli.backup;

import static dev.cairn.cli.terminal.Exit.FAILED;
import static dev.cairn.cli.terminal.Exit.OK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.history.Claim;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.Range;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.tools.undo.MvccHistory;
import dev.cairn.tools.undo.UndoJournal;
import dev.cairn.tools.undo.WriteTracking;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `cairn undo` and the filter of restores, on a cluster with a backup schedule.
@Tag("full")
final class UndoFromBackupsTest {
  private static final Map<String, String> BEFORE =
      Map.of(
          "k/deleted", "old", "k/changed", "old", "k/reused", "old", "k/logged", "v".repeat(300));

  @TempDir private Path dir;
  private UndoFixture db;

  /// One test, because the cluster and its first backup take most of the time.
  @ParameterizedTest
  @EnumSource(
      value = ApiVersion.class,
      names = {"V1", "V2"})
  void aPrefixComesBackFromTheBackups(ApiVersion version) throws IOException {
    try (var fixture = new UndoFixture(version)) {
      db = fixture;
      long beforeBackup = db.now();
      long before = backUpAndMakeMistake(version);
      var restore = "restore point --storage %s --to %d ".formatted(dir, before);

      assertThat(db.run(OK, restore + "--prefix z/ --only-prefix k/")).doesNotContain("itself");
      var copy = new HashMap<String, String>();
      BEFORE.forEach((key, value) -> copy.put("z/" + key, value));
      assertThat(db.rawPairs("z/")).isEqualTo(copy);
      copy.put("z/first", "1");
      assertThat(db.txnPairs("z/")).isEqualTo(copy);
      assertThat(db.run(FAILED, restore + "--into-prefix k/"))
          .containsSubsequence("the backup itself has keys under \"k/\"", "not empty");
      assertThat(db.run(FAILED, restore + "--only-prefix k/")).contains("not empty", "cairn undo");

      damageFileOfOtherKeys();
      assertThat(db.run(FAILED, restore + "--into-prefix y/")).contains("checksum");
      undoRawKeys(version, before);
      undoTransactionalKeys(before);
      keepRawWritesThatChangeNothing();
      continueInterruptedBatch(version);
      bringBackLaterKeys();
      assertThat(db.run(FAILED, "undo --prefix k/ --yes --at " + beforeBackup))
          .contains("the stores have the history from", "backups restore the times from");
      assertThat(db.run(FAILED, "txn get k/changed --at " + before))
          .contains("below the GC safe point; the stores have the history from");
      refuseLogOfCopy(before);
    }
  }

  /// Returns the time before the mistake, which GC has passed.
  private long backUpAndMakeMistake(ApiVersion version) {
    List.of("k/deleted", "k/changed", "k/reused").forEach(key -> putBoth(key, "old"));
    db.put("z/first", "1");
    db.put("zzz", new Random(1).doubles(20_000).boxed().toList().toString());
    var regions =
        version == ApiVersion.V2 ? db.cluster.txnRegions("DEFAULT") : db.cluster.txnRegions();
    regions.splitAt("zz");
    db.run(OK, "backup schedule set --wait --storage " + dir);
    putBoth("k/logged", BEFORE.get("k/logged"));
    if (version == ApiVersion.V2) {
      db.client.raw().put("t/expires", "old", Duration.ofHours(1));
      db.client.raw().put("t/big", "a".repeat(5 << 20));
    }
    long before = flush();
    db.delete("k/deleted");
    db.client.raw().delete("k/deleted");
    List.of("k/changed", "k/reused", "k/added", "k0").forEach(key -> putBoth(key, "new"));
    db.client.raw().put("t/expires", "old");
    db.client.raw().put("t/big", version == ApiVersion.V2 ? "b".repeat(5 << 20) : "b");
    long after = db.now();
    var _ = flush();
    db.gcUpTo(after);
    return before;
  }

  private void putBoth(String key, String value) {
    db.put(key, value);
    db.client.raw().put(key, value);
  }

  private long flush() {
    var result =
        ClusterLogFlush.run(db.connection, SystemEnv.create().clock(), Duration.ofMinutes(1));
    assertThat(result.complete()).isTrue();
    return result.targetTs();
  }

  /// The largest file has the key `zzz`. Its size stays, so only a read notices.
  private void damageFileOfOtherKeys() throws IOException {
    try (var files = Files.walk(dir)) {
      var largest =
          files
              .filter(Files::isRegularFile)
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(largest);
      bytes[bytes.length / 2] ^= 1;
      Files.write(largest, bytes);
    }
  }

  private void undoRawKeys(ApiVersion version, long before) {
    var mistaken = db.txnPairs("k");
    assertThat(
            db.confirm(
                OK,
                "undo --raw --prefix k/ --at " + before,
                () -> db.client.raw().put("k/reused", "newer")))
        .contains("to restore: 1, to change: 2, to delete: 1", "after the start: 1");
    assertUndone(db.rawPairs("k"));
    assertThat(db.txnPairs("k")).isEqualTo(mistaken);
    if (version == ApiVersion.V2) {
      assertThat(db.run(OK, "undo --raw --prefix t/ --yes --at " + before)).contains("changed: 2");
      assertThat(db.client.raw().get("t/big").orElseThrow().equals("a".repeat(5 << 20))).isTrue();
      assertThat(db.client.raw().ttl("t/expires").orElseThrow())
          .isBetween(Duration.ofMinutes(30), Duration.ofHours(1));
    }
  }

  private void keepRawWritesThatChangeNothing() {
    var raw = db.client.raw();
    var old = List.of("s/deleted", "s/ranged", "s/undone");
    old.forEach(key -> raw.put(key, "old"));
    // In API V1 this value divides the range deletion below.
    db.put("s/rare", "v".repeat(300));
    long before = flush();
    old.forEach(raw::delete);
    List.of("s/renewed", "s/compared").forEach(key -> raw.put(key, "new"));

    db.confirm(
        OK,
        "undo --raw --prefix s/ --at " + before,
        () -> {
          raw.put("s/renewed", "new");
          raw.delete("s/deleted");
          raw.deleteRange(Range.prefix("s/ra"));
          assertThat(raw.compareAndSwap("s/compared", "other", "newer").swapped()).isFalse();
        });
    assertThat(db.rawPairs("s/")).isEqualTo(Map.of("s/renewed", "new", "s/undone", "old"));
  }

  /// The first run has written one key of its batch, and a client has then changed it back.
  private void continueInterruptedBatch(ApiVersion version) {
    long before = flush();
    List.of("u/1", "u/2").forEach(key -> db.client.raw().put(key, "new"));
    var codec = version == ApiVersion.V2 ? KeyCodec.raw(0) : KeyCodec.RAW;
    var stored = MvccHistory.storedRange(codec, Range.prefix("u/"));
    new WriteTracking(db.connection, 1, stored).start();
    new UndoJournal(db.connection.pd(), true, stored)
        .save(new UndoJournal.Task(before, flush(), 1, ByteString.EMPTY, "--at '-1h'"));
    db.client.raw().delete("u/1");
    db.client.raw().put("u/1", "new");

    assertThat(db.run(OK, "undo --raw --prefix u/ --yes --at -1h")).contains("Continuing");
    assertThat(db.rawPairs("u/")).isEqualTo(Map.of("u/1", "new"));
  }

  private void bringBackLaterKeys() {
    putBoth("m/updated", "old");
    long before = flush();
    var last = Map.of("m/updated", "paid", "m/placed", "new");
    last.forEach(this::putBoth);
    last.keySet().forEach(db::delete);
    db.client.raw().deleteRange(Range.prefix("m/"));
    db.gcUpTo(flush());

    var undo = "undo --prefix m/ --missing-only --yes --at " + before;
    assertThat(db.run(OK, undo)).contains("from the backups");
    db.run(OK, undo + " --raw");
    assertThat(db.txnPairs("m/")).isEqualTo(last);
    assertThat(db.rawPairs("m/")).isEqualTo(last);
  }

  /// As if this cluster were a clone that writes no backups, and the original had gone on.
  private void refuseLogOfCopy(long before) throws IOException {
    db.run(OK, "backup schedule remove");
    Path log;
    try (var files = Files.walk(dir)) {
      log = files.filter(file -> file.endsWith(HistoryFile.OF_LOG)).findAny().orElseThrow();
    }
    var config = new StorageConfig(log.getParent().getParent().toString(), "");
    try (var storage = Storages.open(config, SystemEnv.create())) {
      JsonFile.write(
          storage, HistoryFile.OF_LOG, new HistoryFile(0, List.of(new Claim(1, db.now()))));
    }
    assertThat(db.run(FAILED, "undo --prefix k/ --yes --storage %s --at %d".formatted(dir, before)))
        .contains("another copy of this cluster has written it");
  }

  private void undoTransactionalKeys(long before) {
    assertThat(db.confirm(OK, "undo --prefix k/ --at " + before, () -> db.put("k/reused", "newer")))
        .contains("from the backups", "restored: 1, changed: 1, deleted: 1", "after the start: 1");
    assertUndone(db.txnPairs("k"));
  }

  private static void assertUndone(Map<String, String> pairs) {
    var expected = new HashMap<>(BEFORE);
    expected.putAll(Map.of("k/reused", "newer", "k0", "new"));
    assertThat(pairs).isEqualTo(expected);
  }
}
