package dev.cairn.cli.backup;

import static dev.cairn.cli.backup.FullBackupFixture.offline;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.backup.cluster.FullBackup;
import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.backup.FullBackupFixture.Txn;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.DeleteGlobalGCBarrierRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cairn backup` on a PD and stores in this process.
@Tag("full")
@Timeout(180)
final class FullBackupTest {
  private static final String LONG_VALUE = "v".repeat(5000);
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir private Path dir;
  private FullBackupFixture cluster;
  private Path location;

  private void start(RawFormat format) {
    cluster = new FullBackupFixture(dir, format);
    location = dir.resolve("backups/daily/one");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String backup(int code, String... flags) {
    return cluster.cairn(
        code,
        Stream.concat(
                Stream.of("backup", "full", "--storage", location.toString()), Stream.of(flags))
            .toArray(String[]::new));
  }

  /// Backs up one Region at a time, and runs `action` after the first.
  private void backupWith(long bytesPerSecond, Runnable action) {
    backupWith(cluster.env(), bytesPerSecond, action);
  }

  private void backupWith(Env env, long bytesPerSecond, Runnable action) {
    var first = new AtomicBoolean(true);
    var progress =
        new ProgressListener() {
          @Override
          public void begin(String name, long totalUnits) {}

          @Override
          public void advance(long units, long movedBytes) {
            if (units > 0 && first.getAndSet(false)) {
              action.run();
            }
          }
        };
    var options =
        new FullBackup.Options(
            new StorageConfig(location.toString(), ""), bytesPerSecond, 1, Duration.ofMinutes(1));
    FullBackup.run(cluster.connection(), env, options, progress, Map.of());
  }

  private void interruptedBackup() {
    assertThatThrownBy(() ->
            backupWith(
                0,
                () -> {
                  throw new CairnException(ErrorCode.REQUEST_FAILED, "stopped by the test");
                }))
        .hasMessageContaining("again to resume");
  }

  private List<String> putLongValues(String... keys) {
    return Stream.of(keys)
        .map(key -> key + "=" + LONG_VALUE + "@" + cluster.put(key, LONG_VALUE))
        .toList();
  }

  @Test
  void backsUpTheNewestVersionsAndRawPairsOfAllRegions() throws IOException {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "split", "--txn", "c", "m", "t");
    cluster.put("a", "old");
    cluster.put("gone", "x");
    cluster.put("gone", "");
    var expected =
        List.of(
            "a=new@" + cluster.put("a", "new"),
            putLongValues("n").getFirst(),
            "raw b=1",
            "raw z=2");
    cluster.rawPut("b", "1");
    cluster.rawPut("z", "2");
    Files.writeString(Files.createDirectories(location.resolve("log")).resolve("task.meta"), "x");

    var report = new ObjectMapper().readTree(backup(Exit.OK, "--json"));

    assertThat(report.path("transactional_keys").asInt()).isEqualTo(2);
    assertThat(report.path("segments").asInt()).isEqualTo(4);
    assertThat(cluster.records(location)).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(location.resolve(ProgressFile.NAME)).doesNotExist();
    assertThat(cluster.cairn(Exit.OK, "ctl", "gc")).doesNotContain("full-backup");
    assertThat(offline(Exit.OK, "backup", "list", "--storage", dir.resolve("backups").toString()))
        .contains("daily/one", "complete");
    assertThat(backup(Exit.FAILED)).contains("already holds a finished backup");
  }

  private void assertResolvesLocks(String prefix) {
    var committed = new Txn(prefix + "a", cluster.now(), HOUR_MILLIS, true);
    for (var key : List.of("a", "b", "c")) {
      cluster.prewrite(committed, prefix + key, LONG_VALUE);
    }
    long commitTs = cluster.commit(committed, prefix + "a");
    var expected = new ArrayList<>(putLongValues(prefix + "e"));
    Stream.of("a", "b", "c")
        .forEach(key -> expected.add(prefix + key + "=" + LONG_VALUE + "@" + commitTs));
    var running = new Txn(prefix + "d", cluster.now(), HOUR_MILLIS, true);
    cluster.prewrite(running, prefix + "d", LONG_VALUE);
    cluster.prewrite(running, prefix + "e", "");
    cluster.prewrite(new Txn(prefix + "f", cluster.now(), 1, false), prefix + "f", "expired");

    backup(Exit.OK, "--retry-timeout", "20");

    assertThat(cluster.records(location))
        .filteredOn(record -> !record.startsWith("raw "))
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(cluster.commit(running, prefix + "d"))
        .isGreaterThan(cluster.manifest(location).backupTs());
  }

  @Test
  void includesOnlyTheLocksOfCommittedTransactions() {
    start(RawFormat.V1);
    assertResolvesLocks("");
    assertThat(cluster.records(location)).noneMatch(record -> record.startsWith("raw "));
  }

  @Test
  void coversKeyspacesAndTheirLocksInApiV2() {
    start(RawFormat.V2);
    cluster.cairn(Exit.OK, "ctl", "keyspace", "create", "shop");
    cluster.rawPut("r\0\0\1k", "1");
    assertResolvesLocks("x\0\0\1");
    assertThat(cluster.records(location)).contains("raw r\0\0\1k=1");
    assertThat(cluster.manifest(location).rawFormat()).isEqualTo(RawFormat.V2);
    assertThat(cluster.manifest(location).keyspaces())
        .extracting(Keyspace::name)
        .contains("DEFAULT", "shop");
  }

  @Test
  void namesALockThatNeverClears() {
    start(RawFormat.V1);
    cluster.prewrite(new Txn("stuck", cluster.now(), HOUR_MILLIS, false), "stuck", "1");
    assertThat(backup(Exit.FAILED, "--retry-timeout", "1"))
        .contains("no progress", "stuck", "still running");
    assertThat(location.resolve(FullManifest.NAME)).doesNotExist();
  }

  @Test
  void followsSplitsAndIgnoresLaterCommits() {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "split", "--txn", "c", "m", "t");
    var expected = putLongValues("a", "b", "d", "g", "n", "q", "u", "x");
    backupWith(
        16 << 10,
        () -> {
          cluster.cairn(Exit.OK, "ctl", "split", "--txn", "aa", "e", "p", "w");
          expected.forEach(record -> cluster.put(record.substring(0, 1), "later"));
        });
    assertThat(cluster.records(location)).containsExactlyElementsOf(expected);
    assertThat(cluster.manifest(location).segments()).hasSizeGreaterThan(4);
  }

  @Test
  void resumesAtTheSameTimestampAndHoldsGcMeanwhile() {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "split", "--txn", "c", "m");
    var expected = putLongValues("a", "d", "n");
    interruptedBackup();
    Stream.of("a", "d", "n").forEach(key -> cluster.put(key, "later"));

    assertThat(cluster.cairn(Exit.OK, "ctl", "gc")).contains("full-backup");
    assertThat(offline(Exit.OK, "backup", "list", "--storage", location.toString()))
        .contains("unfinished");
    assertThat(offline(Exit.FAILED, "backup", "verify", "--storage", location.toString()))
        .contains("unfinished");
    assertThat(backup(Exit.OK)).contains("resumed");
    assertThat(cluster.records(location)).containsExactlyElementsOf(expected);
    assertThat(cluster.cairn(Exit.OK, "ctl", "gc")).doesNotContain("full-backup");
  }

  /// The listing fails at its end, so only a renewal during it can have set the barrier.
  @Test
  void aLongListingBeforeAResumeRenewsTheBarrier() throws IOException {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "split", "--txn", "c");
    interruptedBackup();
    deleteBarrier();
    Files.writeString(location.resolve("foreign"), "x");
    var env = cluster.env();
    var minutes = new AtomicLong();
    var fastClock =
        new Clock() {
          @Override
          public long monotonicNanos() {
            return TimeUnit.MINUTES.toNanos(minutes.addAndGet(2));
          }

          @Override
          public long wallMillis() {
            return env.clock().wallMillis();
          }
        };
    var fastEnv = new Env(fastClock, env.random(), env.disk(), env.loops());

    assertThatThrownBy(() -> backupWith(fastEnv, 0, () -> {})).hasMessageContaining("not empty");
    assertThat(cluster.cairn(Exit.OK, "ctl", "gc")).contains("full-backup");
  }

  private PDGrpc.PDBlockingStub pd() {
    return PDGrpc.newBlockingStub(cluster.connection().channels().channel(cluster.pdAddress()));
  }

  /// Returns the header for further requests.
  private RequestHeader deleteBarrier() {
    var progress =
        ProgressFile.read(Storages.open(new StorageConfig(location.toString(), ""), cluster.env()));
    var header = RequestHeader.newBuilder().setClusterId(progress.clusterId()).build();
    pd().deleteGlobalGCBarrier(
            DeleteGlobalGCBarrierRequest.newBuilder()
                .setHeader(header)
                .setBarrierId("full-backup-" + progress.run())
                .build());
    return header;
  }

  @Test
  void refusesToResumeOnceGcHasPassed() {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "split", "--txn", "c");
    interruptedBackup();
    var header = deleteBarrier();
    pd().advanceTxnSafePoint(
            AdvanceTxnSafePointRequest.newBuilder()
                .setHeader(header)
                .setTarget(cluster.now())
                .build());
    assertThat(backup(Exit.FAILED)).contains("cannot resume", "GC has passed");
  }

  @Test
  void detectsAStoreThatDoesNotShareTheDirectoryAndToleratesADeadOne() {
    start(RawFormat.V1);
    cluster.cairn(Exit.OK, "ctl", "config", "set", "max-replicas", "1");
    var other = cluster.addStore(cluster.redirecting(location, dir.resolve("private")));
    assertThat(backup(Exit.FAILED)).contains("store " + other.storeId(), "must share the storage");
    assertThat(dir.resolve("private")).doesNotExist();
    other.close();
    backup(Exit.OK);
    assertThat(cluster.records(location)).isEmpty();
  }

  @Test
  void encryptsWithAKeyFile() throws IOException {
    start(RawFormat.V1TTL);
    cluster.rawPut("k", "v");
    var key = Files.writeString(dir.resolve("key"), "ab".repeat(32)).toString();
    var url = location.toString();
    assertThat(backup(Exit.OK, "--key-file", key)).contains("1 raw pairs");
    assertThat(offline(Exit.OK, "backup", "verify", "--storage", url, "--key-file", key))
        .contains("intact");
    assertThat(offline(Exit.FAILED, "backup", "verify", "--storage", url)).contains("--key-file");
    var parent = dir.resolve("backups").toString();
    assertThat(offline(Exit.FAILED, "backup", "list", "--storage", parent)).contains("unreadable");
    assertThat(offline(Exit.OK, "backup", "list", "--storage", parent, "--key-file", key, "--json"))
        .contains("\"complete\"");
  }

  @Test
  void verificationFailsWithoutDefinitionsUnlessTheReleaseMayHaveWrittenNone() throws IOException {
    start(RawFormat.V1);
    backup(Exit.OK);
    var url = location.toString();
    assertThat(offline(Exit.OK, "backup", "verify", "--storage", url)).doesNotContain("warning");
    Files.delete(location.resolve("definitions.meta"));
    assertThat(offline(Exit.FAILED, "backup", "verify", "--storage", url)).contains("is missing");
    Files.delete(location.resolve("history.meta"));
    assertThat(offline(Exit.OK, "backup", "verify", "--storage", url))
        .contains("warning: the backup has no definitions.meta");
  }

  @Test
  void aListingFailsForAMissingDirectoryOrDataFile() throws IOException {
    start(RawFormat.V1);
    var url = location.toString();
    assertThat(offline(Exit.FAILED, "backup", "list", "--storage", url)).contains("does not exist");
    cluster.rawPut("k", "v");
    backup(Exit.OK);
    var file = cluster.manifest(location).segments().getFirst().files().getFirst().name();
    Files.delete(location.resolve(file));

    assertThat(offline(Exit.FAILED, "backup", "list", "--storage", url, "--json"))
        .contains("\"damaged\"", file)
        .doesNotContain("earliest_point");
  }

  @Test
  void badInputLeavesTheLocationUntouched() throws IOException {
    start(RawFormat.V1);
    assertThat(backup(Exit.USAGE, "--rate-limit", "fast")).contains("--rate-limit must be a size");
    assertThat(backup(Exit.USAGE, "--concurrency", "0")).contains("from 1 to 4");
    assertThat(backup(Exit.FAILED, "--key-file", dir.resolve("absent").toString()))
        .contains("absent");
    assertThat(offline(Exit.FAILED, "backup", "verify", "--storage", location.toString()))
        .contains("no full backup");
    assertThat(location).doesNotExist();

    var foreign = Files.writeString(Files.createDirectories(location).resolve("notes.txt"), "x");
    assertThat(backup(Exit.FAILED)).contains("not empty", "notes.txt");
    assertThat(location.toFile().list()).containsExactly("notes.txt");

    Files.move(foreign, location.resolve(ProgressFile.NAME));
    assertThat(backup(Exit.FAILED)).contains(ProgressFile.NAME, "not a Cairn backup file");
    assertThat(location.resolve(ProgressFile.NAME)).hasContent("x");
  }
}
