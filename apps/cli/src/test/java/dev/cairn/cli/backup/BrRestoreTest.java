package dev.cairn.cli.backup;

import static dev.cairn.cli.backup.BrBackupBuilder.pair;
import static dev.cairn.cli.backup.BrBackupBuilder.v2Deletion;
import static dev.cairn.cli.backup.BrBackupBuilder.v2Pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Restores BR's backups into a PD and a store in this process.
@Tag("full")
@Timeout(180)
final class BrRestoreTest {
  /// Names a directory with `sst` and `sst_ttl`, two backups by TiKV 5.3 and BR 5.2. They are test
  /// data of another project, and not in this repository.
  private static final String BACKUPS_PROPERTY = "cairn.brBackups";

  private static final String LONG_VALUE = "v".repeat(1000);
  private static final long HOUR_TS = Duration.ofHours(1).toMillis() << 18;

  @TempDir private Path dir;

  private static String restore(RestoreFixture cluster, int code, String backup, String... flags) {
    var line = new ArrayList<>(List.of("restore", "full", "--storage", backup));
    line.addAll(List.of(flags));
    return cluster.run(code, line.toArray(String[]::new));
  }

  private BrBackupBuilder raw(String name, String lastValue) {
    return BrBackupBuilder.raw(dir.resolve(name), APIVersion.V1, "b", "y")
        .file("default", "b", "c", pair("b", "1"))
        .file("write", "m", "y", pair("m", "in another family"))
        .file("default", "m", "y", pair("x", lastValue));
  }

  @Test
  void aRawBackupNeedsAndChangesOnlyItsRangeAndResumes() {
    var backup = raw("raw", "2").finish();
    var other = raw("other", "3").finish();
    var damaged = raw("damaged", "2").with(meta -> meta.getFilesBuilder(2).setCrc64Xor(1)).finish();
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      cluster.rawPut("y", "live", 0);
      cluster.run(Exit.OK, "txn", "put", "a", "live");
      long before = cluster.timestamp();

      assertThat(restore(cluster, Exit.FAILED, damaged)).contains("1/2.sst", "crc64xor");
      assertThat(cluster.rawGet("b")).isEmpty();
      Runnable isLoaded = () -> assertThat(cluster.rawGet("b")).isEqualTo("1");
      assertThatThrownBy(() -> cluster.restoreInOnePass(Path.of(damaged), "undo", isLoaded))
          .hasMessageContainingAll("crc64xor", "nothing was restored");
      assertThat(cluster.rawGet("b")).isEmpty();

      Runnable stop =
          () -> {
            throw new IllegalStateException("killed");
          };
      assertThatThrownBy(() -> cluster.restore(Path.of(backup), "verify", stop))
          .hasMessage("killed");
      assertThat(restore(cluster, Exit.FAILED, other)).contains("raw backup", "is unfinished");
      assertThat(restore(cluster, Exit.OK, backup))
          .contains("verified 3 keys", "had written 2 of 2 parts")
          .doesNotContain("1970");
      assertThat(cluster.rawGet("x") + cluster.rawGet("y")).isEqualTo("2live");

      assertThat(restore(cluster, Exit.FAILED, other)).contains("not empty");
      restore(cluster, Exit.OK, other, "--prefix", "z/");
      assertThat(cluster.rawGet("z/x")).isEqualTo("3");
      assertThat(cluster.errorsAt("a", before).getFirst()).as("history is kept").isEmpty();
    }
  }

  @Test
  void theRawAndTheTransactionalBackupOfAnApiV2ClusterRestoreIntoOne() {
    var key = "ab".repeat(32);
    long tomorrow = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
    var raw =
        BrBackupBuilder.raw(dir.resolve("raw"), APIVersion.V2, "r", "s")
            .file(
                "default",
                "r\0\0\0",
                "r\0\0\4",
                v2Deletion("r\0\0\0deleted", 9),
                v2Pair("r\0\0\0deleted", 8, "old", RawFormat.NEVER),
                v2Pair("r\0\0\0expired", 9, "v", 1),
                v2Pair("r\0\0\0k", 9, "new", tomorrow),
                v2Pair("r\0\0\0k", 8, "old", RawFormat.NEVER),
                v2Pair("r\0\0\3k", 9, "v", RawFormat.NEVER))
            .finish();
    try (var cluster = new RestoreFixture(dir, RawFormat.V2)) {
      long backupTs = cluster.timestamp() + HOUR_TS;
      var txn =
          BrBackupBuilder.txn(dir.resolve("txn"), backupTs)
              .encryptedWith(key)
              .versions("", "", Map.of("x\0\0\0a", "short", "x\0\0\0b", LONG_VALUE))
              .finish();
      var ofV1 =
          BrBackupBuilder.txn(dir.resolve("v1"), backupTs)
              .versions("", "", Map.of("key", "v"))
              .finish();

      assertThat(restore(cluster, Exit.FAILED, raw("rawV1", "2").finish()))
          .contains("raw format V1", "has V2");
      assertThat(restore(cluster, Exit.OK, raw))
          .contains("verified 2 keys", "2 raw pairs had expired", "keyspace id 3");
      assertThat(cluster.rawGet("r\0\0\0deleted")).isEmpty();
      assertThat(cluster.rawGet("r\0\0\0k")).isEqualTo("new");
      assertThat(cluster.rawTtl("r\0\0\0k")).isBetween(86_000L, 86_400L);

      assertThat(restore(cluster, Exit.FAILED, ofV1, "--source-format=v2"))
          .contains("not a transactional key of API V2");
      assertThat(restore(cluster, Exit.FAILED, txn, "--crypter.key", key))
          .contains("--source-format v2");
      restore(cluster, Exit.OK, txn, "--crypter.key", key, "--source-format=v2");
      assertThat(cluster.timestamp()).isGreaterThan(backupTs);
      assertThat(cluster.txnGet("x\0\0\0a")).isEqualTo("short");
      assertThat(cluster.txnGet("x\0\0\0b")).isEqualTo(LONG_VALUE);
      assertThat(cluster.errorsAt("x\0\0\0a", backupTs - HOUR_TS).getFirst()).isNotEmpty();
      assertThat(cluster.rawGet("r\0\0\0k")).isEqualTo("new");
    }
  }

  private static String real(String name) {
    return Path.of(System.getProperty(BACKUPS_PROPERTY), name).toString();
  }

  @Test
  @Tag("soak")
  @EnabledIfSystemProperty(named = BACKUPS_PROPERTY, matches = ".+")
  void theBackupOfARealTikvRestores() {
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThat(restore(cluster, Exit.FAILED, real("sst_ttl"))).contains("raw format V1TTL");
      assertThat(restore(cluster, Exit.OK, real("sst"))).contains("verified 1,000 keys");
      assertThat(cluster.rawGet("test_0009967876895046")).hasSize(64);
    }
  }

  @Test
  @Tag("soak")
  @EnabledIfSystemProperty(named = BACKUPS_PROPERTY, matches = ".+")
  void theBackupOfARealTikvWithTtlsRestoresThePairsThatAreLive() {
    var sinceBackup = Duration.between(Instant.now(), Instant.parse("2021-10-14T09:00:00Z"));
    try (var cluster = new RestoreFixture(dir.resolve("then"), RawFormat.V1TTL, sinceBackup)) {
      assertThat(restore(cluster, Exit.FAILED, real("sst"))).contains("raw format V1,");
      assertThat(restore(cluster, Exit.OK, real("sst_ttl"))).contains("verified 1,000 keys");
      assertThat(cluster.rawGet("test_0009967876895046")).hasSize(64);
      assertThat(cluster.rawTtl("test_0009967876895046")).isPositive();
    }
    try (var cluster = new RestoreFixture(dir.resolve("now"), RawFormat.V1TTL)) {
      assertThat(restore(cluster, Exit.OK, real("sst_ttl")))
          .contains("verified 0 keys", "1,000 raw pairs had expired");
    }
  }
}
