package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Restores what `cairn backup full` has written into another cluster.
@Tag("full")
@Timeout(180)
final class RestoreRoundTripTest {
  @TempDir private Path dir;

  @Test
  void anEncryptedBackupOfRawAndTransactionalKeysNeedsItsKey() throws IOException {
    var backup = dir.resolve("backup").toString();
    var key = Files.writeString(dir.resolve("key"), "ab".repeat(32)).toString();
    var wrongKey = Files.writeString(dir.resolve("wrong"), "cd".repeat(32)).toString();
    var longValue = "v".repeat(1000);
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V1)) {
      source.rawPut("raw", "value", 0);
      source.run(Exit.OK, "txn", "put", "long", "old");
      source.run(Exit.OK, "txn", "put", "long", longValue);
      source.run(Exit.OK, "txn", "put", "deleted", "v");
      source.run(Exit.OK, "txn", "delete", "deleted");
      source.run(Exit.OK, "backup", "full", "--storage", backup, "--key-file", key);
    }
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1)) {
      assertThat(target.run(Exit.FAILED, "restore", "full", "--storage", backup))
          .contains("encrypted");
      assertThat(
              target.run(
                  Exit.FAILED, "restore", "full", "--storage", backup, "--key-file", wrongKey))
          .contains("key");
      assertThat(target.run(Exit.OK, "restore", "full", "--storage", backup, "--key-file", key))
          .contains("verified 2 keys");
      assertThat(target.rawGet("raw")).isEqualTo("value");
      assertThat(target.txnGet("long")).isEqualTo(longValue);
      assertThat(target.txnGet("deleted")).isEmpty();
    }
  }

  @Test
  @Tag("soak")
  void anEncryptedManifestOfSeveralPartsIsRestoredOnlyIfItHasThemAll() throws IOException {
    var backup = dir.resolve("backup").toString();
    var key = Files.writeString(dir.resolve("key"), "ab".repeat(32)).toString();
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V1)) {
      // Long bounds fill a part with 20 Regions.
      for (int i = 100; i < 200; i++) {
        source.run(Exit.OK, "txn", "put", i + "k", "v" + i);
        source.run(Exit.OK, "ctl", "split", "--txn", i + "a".repeat(6000));
      }
      source.run(Exit.OK, "backup", "full", "--storage", backup, "--key-file", key);
    }
    var parts = dir.resolve("backup/manifest").toFile().listFiles();
    assertThat(parts).hasSizeGreaterThan(3);
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1)) {
      var aside = Files.move(parts[0].toPath(), dir.resolve("aside"));
      assertThat(target.run(Exit.FAILED, "restore", "full", "--storage", backup, "--key-file", key))
          .contains(parts[0].getName(), "is missing");
      Files.move(aside, parts[0].toPath());
      assertThat(target.run(Exit.OK, "restore", "full", "--storage", backup, "--key-file", key))
          .contains("verified 100 keys");
      assertThat(target.txnGet("150k")).isEqualTo("v150");
    }
  }

  @Test
  void everyKeyOfTheBenchmarksLoadIsRestored() {
    var backup = dir.resolve("backup").toString();
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V1)) {
      source.run(Exit.OK, "bench", "raw", "--fill", "64", "--callers", "3", "--keys", "500");
      source.run(Exit.OK, "backup", "full", "--storage", backup);
    }
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1)) {
      assertThat(target.run(Exit.OK, "restore", "full", "--storage", backup))
          .contains("verified 500 keys");
    }
  }

  @Test
  void keyspacesAndExpiryTimesSurvive() {
    var backup = dir.resolve("backup").toString();
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V2)) {
      source.run(Exit.OK, "ctl", "keyspace", "create", "shop");
      source.rawPut("r\0\0\1k", "value", 3600);
      source.run(Exit.OK, "backup", "full", "--storage", backup);
    }
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V2)) {
      target.run(Exit.OK, "restore", "full", "--storage", backup);
      assertThat(target.run(Exit.OK, "ctl", "keyspace")).containsPattern("1 +shop +enabled");
      assertThat(target.rawGet("r\0\0\1k")).isEqualTo("value");
      assertThat(target.rawTtl("r\0\0\1k")).isBetween(3000L, 3600L);
    }
  }

  @Test
  void writesShrinkToTheTargetsEntrySizeAndALargerPairIsNamed() {
    var small = dir.resolve("small").toString();
    var large = dir.resolve("large").toString();
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V1)) {
      for (int i = 0; i < 9; i++) {
        source.rawPut("k" + i, "v".repeat(20_000), 0);
      }
      source.run(Exit.OK, "backup", "full", "--storage", small);
      source.rawPut("large", "v".repeat(100_000), 0);
      source.run(Exit.OK, "backup", "full", "--storage", large);
    }
    var setting = "raftstore.raft-entry-max-size";
    var limit = new ConfigSource.Flag(setting, setting, "64KiB");
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1, limit)) {
      assertThat(target.run(Exit.OK, "restore", "full", "--storage", small))
          .contains("verified 9 keys");
      assertThat(target.run(Exit.FAILED, "restore", "full", "--storage", large, "--prefix", "p"))
          .contains("bytes exceeds the " + setting);
    }
  }

  @Test
  void theLogHasNewDefinitionsAndDestroyedRanges() {
    var full = dir.resolve("full").toString();
    var log = dir.resolve("log").toString();
    String beforeDestruction;
    try (var source = new RestoreFixture(dir.resolve("source"), RawFormat.V2)) {
      source.rawPut("r\0\0\0a1", "in the full backup", 0);
      source.run(Exit.OK, "log", "start", "--storage", log);
      source.run(Exit.OK, "backup", "full", "--storage", full);
      source.run(Exit.OK, "ctl", "keyspace", "create", "late");
      source.run(Exit.OK, "ctl", "quota", "set", "--keyspace", "late", "700");
      var rule =
          "{'group_id': '%s', 'id': 'r', 'role': 'learner', 'count': 1, 'label_constraints': [{'key': 'disk', 'op': '%s', 'values': ['ssd']}]}";
      source.post("/config/rule", rule.formatted("fits", "notIn"));
      source.post("/config/rule", rule.formatted("unmet", "in"));
      source.rawPut("r\0\0\0a2", "in the log", 0);
      source.rawPut("r\0\0\0b", "kept", 0);
      source.run(Exit.OK, "log", "flush");
      beforeDestruction = Long.toString(source.timestamp());
      assertThat(source.destroyRange("r\0\0\0a", "r\0\0\0b")).isEmpty();
      source.rawPut("r\0\0\0a3", "later", 0);
      source.run(Exit.OK, "log", "flush");
    }

    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V2)) {
      assertThat(
              target.run(
                  Exit.OK, "restore", "point", "--full", full, "--log", log, "--to", "latest"))
          .contains(
              "verified 2 keys",
              "Region labels: 2",
              "not restored: placement rule group unmet",
              "can not match any store");
      assertThat(target.rawGet("r\0\0\0a3") + target.rawGet("r\0\0\0b")).isEqualTo("laterkept");
      assertThat(target.run(Exit.OK, "ctl", "quota")).containsPattern("late +- +700");
      assertThat(target.run(Exit.OK, "ctl", "rule", "show"))
          .contains("fits")
          .doesNotContain("unmet");
      assertThat(
              target.run(
                  Exit.OK,
                  "restore",
                  "point",
                  "--full",
                  full,
                  "--log",
                  log,
                  "--to",
                  beforeDestruction,
                  "--prefix",
                  "p"))
          .contains("verified 3 keys", "outside the prefix: quota keyspace/1");
    }
  }
}
