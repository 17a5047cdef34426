package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.backup.cluster.RestoreJob;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Restores hand-built backups into a PD and a store in this process.
@Tag("full")
@Timeout(180)
final class RestoreCommandTest {
  private static final long BACKUP_TS = 1_700_000_000_000L << 18;
  private static final String LONG_VALUE = "v".repeat(1000);
  private static final Position POSITION = Position.ofSnapshot(1, 10);

  /// The bound between the two segments of every backup.
  private static final Key MIDDLE = encoded("m");

  @TempDir private Path dir;

  private static Key encoded(String key) {
    return Key.of(MemComparable.encode(bytes(key)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static BackupRecord version(String key, String value) {
    return new BackupRecord.Version(encoded(key), BACKUP_TS - 1, bytes(value), false);
  }

  private static BackupRecord raw(RawFormat format, String key, String value, long expiry) {
    var stored = format == RawFormat.V2 ? encoded(key) : Key.of(key);
    return new BackupRecord.Raw(ColumnFamily.DEFAULT, stored, format.encode(bytes(value), expiry));
  }

  private static BackupRecord raw(String key, String value) {
    return raw(RawFormat.V1, key, value, RawFormat.NEVER);
  }

  private static Key key(BackupRecord record) {
    return record instanceof BackupRecord.Raw raw
        ? raw.key()
        : ((BackupRecord.Version) record).key();
  }

  private static ExternalStorage open(String path) {
    return Storages.open(new StorageConfig(path, ""), SystemEnv.create());
  }

  private String backup(BackupRecord... records) {
    return backup("full", RawFormat.V1, BACKUP_TS, List.of(), List.of(records));
  }

  /// Writes a backup with the files `data/0` and `data/1`.
  private String backup(
      String name,
      RawFormat format,
      long ts,
      List<Keyspace> keyspaces,
      List<BackupRecord> records) {
    var path = dir.resolve(name).toString();
    try (var storage = open(path)) {
      var segments = new ArrayList<Segment>();
      for (var range : List.of(new KeyRange(Key.EMPTY, MIDDLE), new KeyRange(MIDDLE, Key.EMPTY))) {
        var inside = records.stream().filter(record -> range.contains(key(record))).toList();
        var batch = new RecordBatch(POSITION, ts, inside);
        var file = RecordFile.write(storage, "data/" + segments.size(), List.of(batch));
        long rawPairs = inside.stream().filter(BackupRecord.Raw.class::isInstance).count();
        segments.add(new Segment(range, POSITION, rawPairs, List.of(file), List.of()));
      }
      JsonFile.write(
          storage,
          FullManifest.NAME,
          new FullManifest(7, format, ts, ts + 1, keyspaces, segments, List.of()));
    }
    return path;
  }

  private static String restore(RestoreFixture cluster, int code, String backup, String... flags) {
    var line = new ArrayList<>(List.of("restore", "full", "--storage", backup));
    line.addAll(List.of(flags));
    return cluster.run(code, line.toArray(String[]::new));
  }

  private static void move(Path from, Path to) {
    try {
      Files.move(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void keysAreRestoredIntoAnEmptyClusterAndThenOnlyUnderAnUnusedPrefix() throws IOException {
    var backup = backup(version("a", "short"), raw("b", "raw"), version("x", LONG_VALUE));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      var result = new ObjectMapper().readTree(restore(cluster, Exit.OK, backup, "--json"));
      assertThat(result.path("keys").asInt()).isEqualTo(3);
      assertThat(result.path("restored_ts").asLong()).isEqualTo(BACKUP_TS);
      assertThat(cluster.txnGet("a")).isEqualTo("short");
      assertThat(cluster.txnGet("x")).isEqualTo(LONG_VALUE);
      assertThat(cluster.rawGet("b")).isEqualTo("raw");

      cluster.rawPut("b", "live", 0);
      cluster.rawPut("old0", "just after the prefix", 0);
      assertThat(restore(cluster, Exit.FAILED, backup)).contains("not empty", "--into-prefix");
      for (var prefix : List.of("old/", "exactly8", "a/longer/prefix/")) {
        restore(cluster, Exit.OK, backup, "--prefix", prefix);
        assertThat(cluster.txnGet(prefix + "x")).isEqualTo(LONG_VALUE);
        assertThat(cluster.rawGet(prefix + "b")).isEqualTo("raw");
        assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", prefix)).contains("not empty");
      }
      cluster.run(Exit.OK, "txn", "put", "only/transactional/k", "v");
      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "only/transactional/"))
          .contains("not empty", "column family write");
      assertThat(cluster.rawGet("b")).isEqualTo("live");
    }
  }

  @Test
  void rawPairsKeepTheirExpiryTimeAndExpiredOnesAreSkipped() {
    long now = SystemEnv.create().clock().wallMillis() / 1000;
    var format = RawFormat.V1TTL;
    var records =
        List.of(
            raw(format, "expired", "v", now - 1),
            raw(format, "forever", "v", RawFormat.NEVER),
            raw(format, "soon", "v", now + 200),
            raw(format, "tomorrow", "v", now + 86_400));
    var backup = backup("full", format, BACKUP_TS, List.of(), records);
    try (var cluster = new RestoreFixture(dir, format)) {
      assertThat(restore(cluster, Exit.OK, backup)).contains("verified 3 keys");
      assertThat(cluster.rawGet("expired")).isEmpty();
      assertThat(cluster.rawGet("forever")).isEqualTo("v");
      assertThat(cluster.rawTtl("soon")).isBetween(1L, 200L);
      assertThat(cluster.rawTtl("tomorrow")).isBetween(86_000L, 86_400L);
    }
  }

  @Test
  void keyspacesKeepTheirIdsAndAPrefixStaysInsideThem() {
    var shop = new Keyspace(1, "shop", "ENABLED", Map.of("owner", "ann"));
    var keyspaces = List.of(shop, new Keyspace(3, "old", "ARCHIVED", Map.of()));
    var records =
        List.of(
            raw(RawFormat.V2, "r\0\0\1k", "raw", RawFormat.NEVER),
            version("tidb", "row"),
            version("x\0\0\1k", LONG_VALUE),
            version("x\0\0\5k", "v"));
    var backup = backup("full", RawFormat.V2, BACKUP_TS, keyspaces, records);
    var clash = List.of(new Keyspace(1, "other", "ENABLED", Map.of()));
    var clashing = backup("clashing", RawFormat.V2, BACKUP_TS, clash, records);
    try (var cluster = new RestoreFixture(dir, RawFormat.V2)) {
      assertThat(restore(cluster, Exit.OK, backup)).contains("warning: keys of keyspace id 5");
      assertThat(cluster.run(Exit.OK, "ctl", "keyspace"))
          .containsPattern("1 +shop +enabled")
          .containsPattern("3 +old +archived");
      assertThat(cluster.run(Exit.OK, "ctl", "keyspace", "--json")).contains("ann");
      assertThat(cluster.rawGet("r\0\0\1k")).isEqualTo("raw");

      assertThat(cluster.run(Exit.OK, "ctl", "keyspace", "create", "new")).contains("id 6,");
      assertThat(cluster.run(Exit.OK, "ctl", "keyspace", "create", "five", "--id", "5"))
          .contains("id 5,");

      restore(cluster, Exit.OK, backup, "--prefix", "copy/");
      assertThat(cluster.rawGet("r\0\0\1copy/k")).isEqualTo("raw");
      assertThat(cluster.txnGet("x\0\0\1copy/k")).isEqualTo(LONG_VALUE);
      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "copy/")).contains("not empty");
      assertThat(restore(cluster, Exit.FAILED, clashing, "--prefix", "p"))
          .contains("keyspace other with id 1", "has keyspace shop");
      assertThat(cluster.rawGet("r\0\0\1pk")).isEmpty();
    }
  }

  @Test
  void badInputLeavesTheClusterUntouched() throws IOException {
    var backup = backup(raw("a", "1"), raw("z", "2"));
    var foreign = backup("foreign", RawFormat.V2, BACKUP_TS, List.of(), List.of());
    var lastFile = Path.of(backup, "data", "1");
    byte[] intact = Files.readAllBytes(lastFile);
    var keyFile = Files.writeString(dir.resolve("key"), "ab".repeat(32)).toString();
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThat(restore(cluster, Exit.FAILED, foreign)).contains("raw format V2", "has V1");
      assertThat(restore(cluster, Exit.FAILED, dir.resolve("none").toString())).contains("none");
      assertThat(restore(cluster, Exit.FAILED, backup, "--key-file", keyFile))
          .contains("encrypted");
      assertThat(restore(cluster, Exit.FAILED, backup, "--concurrency", "0")).contains("between");
      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "")).contains("not be empty");
      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "p".repeat(9000)))
          .contains("9001 bytes", "max-key-size");
      Files.write(lastFile, Arrays.copyOf(intact, intact.length - 1));
      assertThat(restore(cluster, Exit.FAILED, backup)).contains("data/1", "truncated");
      Files.delete(lastFile);
      assertThat(restore(cluster, Exit.FAILED, backup)).contains("data/1", "missing");

      // This needs an empty target without an unfinished restore.
      Files.write(lastFile, intact);
      assertThat(restore(cluster, Exit.OK, backup)).doesNotContain("earlier run");
    }
  }

  @Test
  void aDamagedFileUndoesASinglePassAndSparesOtherKeys() throws IOException {
    var large = "v".repeat(2 << 20);
    var backup =
        Path.of(backup(raw("a", "1"), version("b", large), version("c", "3"), raw("z", "4")));
    var lastFile = backup.resolve("data/1");
    byte[] intact = Files.readAllBytes(lastFile);
    Runnable never = () -> fail("this phase must not begin");
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      Files.delete(lastFile);
      assertThatThrownBy(() -> cluster.restoreInOnePass(backup, "restore", never))
          .hasMessageContaining("is missing");

      Files.write(lastFile, Arrays.copyOf(intact, intact.length - 1));
      Runnable isLoaded = () -> assertThat(cluster.txnGet("b")).isEqualTo(large);
      assertThatThrownBy(() -> cluster.restoreInOnePass(backup, "undo", isLoaded))
          .hasMessageContainingAll("data/1", "truncated", "nothing was restored");
      assertThat(cluster.rawGet("a") + cluster.txnGet("b") + cluster.txnGet("c")).isEmpty();
      assertThat(cluster.run(Exit.OK, "restore", "abort")).contains("no unfinished restore");

      assertThatThrownBy(
              () -> cluster.restoreInOnePass(backup, "undo", () -> cluster.rawPut("aa", "mine", 0)))
          .hasMessageContainingAll("truncated", "not empty", "unfinished");
      assertThat(cluster.rawGet("aa")).isEqualTo("mine");

      cluster.run(Exit.OK, "raw", "delete", "aa");
      cluster.run(Exit.OK, "restore", "abort");
      Files.write(lastFile, intact);
      assertThat(cluster.restoreInOnePass(backup, "check", never).keys()).isEqualTo(4);
      isLoaded.run();
    }
  }

  @Test
  void anInterruptedSinglePassContinues() {
    var backup = Path.of(backup(version("a", "1"), version("z", "2")));
    var lastFile = backup.resolve("data/1");
    var away = dir.resolve("away");
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThatThrownBy(
              () -> cluster.restoreInOnePass(backup, "restore", () -> move(lastFile, away)))
          .hasMessageContaining("repeat the command");
      move(away, lastFile);

      var result = cluster.restoreInOnePass(backup, "", () -> {});

      assertThat(result.skippedParts()).isOne();
      assertThat(result.keys()).isEqualTo(2);
      assertThat(cluster.txnGet("z")).isEqualTo("2");
    }
  }

  @Test
  void theTimestampPassesTheBackupButJumpsDaysOnlyWhenForced() {
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      long inAnHour = cluster.timestamp() + (Duration.ofHours(1).toMillis() << 18);
      long inAWeek = inAnHour + (Duration.ofDays(7).toMillis() << 18);
      var near = backup("near", RawFormat.V1, inAnHour, List.of(), List.of(version("k", "near")));
      var far = backup("far", RawFormat.V1, inAWeek, List.of(), List.of(version("k", "far")));

      assertThat(restore(cluster, Exit.FAILED, far)).contains("--force-timestamp");
      assertThat(cluster.timestamp()).isLessThan(inAnHour);
      restore(cluster, Exit.OK, near);
      assertThat(cluster.timestamp()).isGreaterThan(inAnHour);
      restore(cluster, Exit.OK, far, "--prefix", "far/", "--force-timestamp");
      assertThat(cluster.timestamp()).isGreaterThan(inAWeek);
      assertThat(cluster.txnGet("far/k")).isEqualTo("far");
    }
  }

  @Test
  void anInterruptedRestoreContinuesAndBlocksOthers() {
    var backup = backup(version("a", "1"), version("z", "2"));
    var other = backup("other", RawFormat.V1, BACKUP_TS + 5, List.of(), List.of());
    var lastFile = Path.of(backup, "data", "1");
    var away = dir.resolve("away");
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThatThrownBy(
              () -> cluster.restore(Path.of(backup), "restore", () -> move(lastFile, away)))
          .hasMessageContainingAll("missing", "repeat the command");
      move(away, lastFile);
      assertThat(cluster.txnGet("a")).isEqualTo("1");
      assertThat(cluster.txnGet("z")).isEmpty();

      assertThat(restore(cluster, Exit.FAILED, other)).contains("is unfinished");
      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "p")).contains("is unfinished");
      assertThat(restore(cluster, Exit.OK, backup)).contains("had written 1 of 2 parts");
      assertThat(cluster.txnGet("z")).isEqualTo("2");
      assertThat(cluster.run(Exit.OK, "restore", "abort")).contains("no unfinished restore");
    }
  }

  @Test
  void verificationNoticesAChangedValueAndARerunRepairsItOnlyWithOverwrite() {
    var backup = backup(raw("a", "1"), raw("z", "2"));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThatThrownBy(
              () -> cluster.restore(Path.of(backup), "verify", () -> cluster.rawPut("a", "9", 0)))
          .hasMessageContaining("verification failed");
      assertThat(restore(cluster, Exit.FAILED, backup)).contains("--overwrite");
      assertThat(cluster.rawGet("a")).isEqualTo("9");
      assertThat(restore(cluster, Exit.OK, backup, "--overwrite"))
          .contains("had written 0 of 2 parts");
      assertThat(cluster.rawGet("a")).isEqualTo("1");
    }
  }

  @Test
  void neitherALoadNorItsUndoReplacesARawValueOfAClient() throws IOException {
    var backup = Path.of(backup(raw("a", "1"), raw("b", "v".repeat(2 << 20)), raw("z", "2")));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThatThrownBy(() ->
              cluster.restoreInOnePass(backup, "restore", () -> cluster.rawPut("b", "mine", 0)))
          .hasMessageContainingAll("a client has written", "--overwrite");
      assertThat(cluster.rawGet("b")).isEqualTo("mine");

      cluster.run(Exit.OK, "restore", "abort");
      cluster.run(Exit.OK, "raw", "delete", "b");
      Files.write(backup.resolve("data/1"), new byte[3]);
      assertThatThrownBy(
              () -> cluster.restoreInOnePass(backup, "undo", () -> cluster.rawPut("a", "mine", 0)))
          .hasMessageContainingAll("data/1", "a client has written");
      assertThat(cluster.rawGet("a")).isEqualTo("mine");
    }
  }

  @Test
  void anAbortStopsARunningRestoreAndAllowsAnother() {
    var backup = backup(raw("a", "1"), raw("z", "2"));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      Runnable abort =
          () -> assertThat(cluster.run(Exit.OK, "restore", "abort")).contains("is aborted");
      assertThatThrownBy(() -> cluster.restore(Path.of(backup), "restore", abort))
          .hasMessageContaining("aborted or finished");
      assertThat(restore(cluster, Exit.FAILED, backup)).contains("not empty");
      restore(cluster, Exit.OK, backup, "--prefix", "p/");
    }
  }

  @Test
  void aLargeRestoreSplitsAtDecodableBoundsAndSurvivesOtherSplits() {
    var records = new ArrayList<BackupRecord>();
    for (int i = 10_000; i < 50_000; i++) {
      records.add(i < 30_000 ? raw("a" + i, LONG_VALUE) : version("user/" + i, LONG_VALUE));
    }
    var backup = backup("full", RawFormat.V1, BACKUP_TS, List.of(), records);
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      Runnable split = () -> cluster.run(Exit.OK, "ctl", "split", "--txn", "a10500", "user/49000");
      var result = cluster.restore(Path.of(backup), "restore", split);

      assertThat(result.keys()).isEqualTo(40_000);
      assertThat(result.warnings()).isEmpty();
      assertThat(cluster.bounds()).hasSize(4).allMatch(RegionBounds::isDecodable);
      assertThat(cluster.rawGet("a10501")).isEqualTo(LONG_VALUE);
      assertThat(cluster.txnGet("user/49999")).isEqualTo(LONG_VALUE);
    }
  }

  /// Writes a log in which `k` changes at `BACKUP_TS` + 10 and + 20, with the checkpoint at + 30.
  private String log() {
    var path = dir.resolve("log").toString();
    long checkpoint = BACKUP_TS + 30;
    try (var storage = open(path)) {
      JsonFile.write(storage, LogHeader.NAME, new LogHeader(7, RawFormat.V1, "task", BACKUP_TS, 0));
      List<BackupRecord> changes =
          List.of(
              new BackupRecord.Version(encoded("k"), BACKUP_TS + 10, bytes("second"), false),
              new BackupRecord.Version(encoded("k"), BACKUP_TS + 20, bytes("third"), false));
      var batch = new RecordBatch(new Position(1, 11, 0), checkpoint, changes);
      var files = List.of(RecordFile.write(storage, "log/data/1/0", List.of(batch)));
      var checkpoints = List.of(new FlushManifest.Checkpoint(KeyRange.ALL, checkpoint));
      var flush =
          new FlushManifest(
              BACKUP_TS, 1, checkpoint, checkpoint, files, List.of(), checkpoints, "", 0);
      JsonFile.write(storage, flush.objectName(), flush);
    }
    return path;
  }

  @Test
  void aPointInTimeIsRestoredOnlyFromInsideTheWindow() throws IOException {
    var temp = Files.createDirectory(dir.resolve("temp"));
    var point =
        List.of(
            "restore",
            "point",
            "--full",
            backup(version("k", "first")),
            "--log",
            log(),
            "--temp-dir",
            temp.toString());
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      BiFunction<Integer, List<String>, String> run =
          (code, flags) ->
              cluster.run(
                  code, Stream.concat(point.stream(), flags.stream()).toArray(String[]::new));

      assertThat(run.apply(Exit.FAILED, List.of("--to", "2020-01-01T08:00:00+08:00")))
          .contains("2020-01-01 08:00:00.000 +08:00", "recoverable window");
      assertThat(run.apply(Exit.FAILED, List.of("--to", "noon"))).contains("invalid time");
      assertThat(run.apply(Exit.OK, List.of("--to", Long.toString(BACKUP_TS + 15))))
          .contains("TSO " + (BACKUP_TS + 15));
      assertThat(run.apply(Exit.OK, List.of("--to", "latest", "--prefix", "latest/")))
          .contains("TSO " + (BACKUP_TS + 30));

      assertThat(cluster.txnGet("k")).isEqualTo("second");
      assertThat(cluster.txnGet("latest/k")).isEqualTo("third");
      assertThat(temp).isEmptyDirectory();
    }
  }

  @Test
  void overwriteRemovesWhatClientsHaveWrittenToItsTargetAndNothingElse() {
    var backup = Path.of(backup(version("a", "1"), raw("z", "2")));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      cluster.run(Exit.OK, "ctl", "split", "--txn", "c", "p/c");
      for (var prefix : List.of("", "p/")) {
        var options = new RestoreJob.Options(Key.of(prefix), 1, Duration.ofSeconds(30), false);
        Runnable writes =
            () -> {
              cluster.run(Exit.OK, "txn", "put", prefix + "a", "newer");
              cluster.rawPut(prefix + "extra", "3", 0);
            };
        assertThatThrownBy(() -> cluster.restore(backup, options, "verify", writes))
            .hasMessageContainingAll("verification failed", "--overwrite");
        assertThatThrownBy(() -> cluster.restore(backup, options, "", () -> {}))
            .hasMessageContainingAll("clients have written", "nothing was changed");
        assertThat(cluster.txnGet(prefix + "a") + cluster.rawGet(prefix + "extra"))
            .isEqualTo("newer3");

        var result = cluster.restore(backup, options.withOverwrite(true), "", () -> {});
        assertThat(result.warnings()).singleElement().asString().contains("changes were deleted");
        assertThat(result.keys()).isEqualTo(2);
        assertThat(cluster.txnGet(prefix + "a")).isEqualTo("1");
        assertThat(cluster.rawGet(prefix + "extra")).isEmpty();
        assertThat(cluster.txnGet("a") + cluster.rawGet("z")).isEqualTo("12");
      }
    }
  }

  /// Leaves a restore of which the part with `data/1` is unfinished.
  private void interrupt(RestoreFixture cluster, String backup, String prefix) {
    var lastFile = Path.of(backup, "data", "1");
    var away = dir.resolve("away");
    var options = new RestoreJob.Options(Key.of(prefix), 1, Duration.ofSeconds(30), false);
    assertThatThrownBy(
            () -> cluster.restore(Path.of(backup), options, "restore", () -> move(lastFile, away)))
        .hasMessageContaining("repeat the command");
    move(away, lastFile);
  }

  @Test
  void aResumedRestoreIsRefusedBeforeItChangesAnyWriteOfAClient() {
    var backup = backup(raw("a", "1"), version("x", "2"), raw("y", "3"), raw("z", "4"));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      interrupt(cluster, backup, "");
      Runnable isRefused =
          () -> {
            assertThat(restore(cluster, Exit.FAILED, backup))
                .contains("clients have written", "--overwrite");
            assertThat(cluster.rawGet("y")).isEmpty();
          };

      cluster.rawPut("z", "mine", 0);
      isRefused.run();
      assertThat(cluster.rawGet("z")).isEqualTo("mine");
      cluster.run(Exit.OK, "raw", "delete", "z");

      cluster.run(Exit.OK, "raw", "delete", "a");
      isRefused.run();
      assertThat(cluster.rawGet("a")).isEmpty();
      cluster.rawPut("a", "1", 0);

      cluster.run(Exit.OK, "txn", "put", "x", "mine");
      isRefused.run();
      assertThat(cluster.txnGet("x")).isEqualTo("mine");

      restore(cluster, Exit.OK, backup, "--overwrite");
      assertThat(cluster.txnGet("x") + cluster.rawGet("y")).isEqualTo("23");
    }
  }

  @Test
  void aResumedRestoreDoesNotOverwriteARawKeyThatIsAboutToExpire() {
    var records = List.of(raw(RawFormat.V2, "r\0\0\0k", "backup", RawFormat.NEVER));
    var backup = backup("full", RawFormat.V2, BACKUP_TS, List.of(), records);
    try (var cluster = new RestoreFixture(dir, RawFormat.V2)) {
      interrupt(cluster, backup, "p/");
      cluster.rawPut("r\0\0\0p/k", "mine", 240);

      assertThat(restore(cluster, Exit.FAILED, backup, "--prefix", "p/"))
          .contains("has another value");
      assertThat(cluster.rawGet("r\0\0\0p/k")).isEqualTo("mine");
    }
  }

  @Test
  void aPartThatIsPartlyLoadedIsNotTakenForWritesOfClients() {
    var records = new ArrayList<>(List.of(version("a", "1"), raw("z", "2")));
    for (int i = 1000; i < 4000; i++) {
      records.add(i % 2 == 0 ? raw("n" + i, LONG_VALUE) : version("n" + i, LONG_VALUE));
    }
    var backup = backup("full", RawFormat.V1, BACKUP_TS, List.of(), records);
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      cluster.rawPut("outside the prefix", "live", 0);
      var options =
          new RestoreJob.Options(Key.of("a/long/prefix/"), 1, Duration.ofSeconds(30), false);
      assertThatThrownBy(
              () -> cluster.restore(Path.of(backup), options, "verify", () -> fail("interrupted")))
          .hasMessage("interrupted");
      cluster.forgetFinishedParts();
      cluster.run(Exit.OK, "raw", "delete", "a/long/prefix/z");

      var result = cluster.restore(Path.of(backup), options, "", () -> {});

      assertThat(result.skippedParts()).isZero();
      assertThat(result.warnings()).singleElement().asString().contains("only some raw keys");
      assertThat(cluster.rawGet("a/long/prefix/z")).isEqualTo("2");
    }
  }

  @Test
  void aReadOrFlashbackFromBeforeTheRestoreIsTooOld() {
    var backup = backup(version("a", "1"));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      long before = cluster.timestamp();
      assertThat(restore(cluster, Exit.OK, backup)).contains("no record of resource groups");

      assertThat(cluster.errorsAt("a", before)).allMatch(error -> error.contains("too old"));
      assertThat(cluster.txnGet("a")).isEqualTo("1");
      assertThat(cluster.run(Exit.OK, "ctl", "gc")).contains(" pd ");
    }
  }

  @Test
  void aRestoreThatIsInterruptedAfterItsVerificationKeepsLaterWrites() {
    var backup = backup(raw("a", "1"));
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThatThrownBy(
              () -> cluster.restore(Path.of(backup), "finish", () -> fail("interrupted")))
          .hasMessage("interrupted");
      cluster.rawPut("a", "live", 0);

      restore(cluster, Exit.OK, backup);
      assertThat(cluster.rawGet("a")).isEqualTo("live");
      assertThat(cluster.run(Exit.OK, "restore", "abort")).contains("no unfinished restore");
    }
  }
}
