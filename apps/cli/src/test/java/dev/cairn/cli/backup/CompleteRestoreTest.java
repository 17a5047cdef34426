package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kvproto.cairnpb.Definition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A restore has all that it is asked for, however the log or an earlier restore has ended. Most
/// tests restore the cluster into itself, under prefixes.
@Tag("full")
@Timeout(180)
final class CompleteRestoreTest {
  @TempDir private Path dir;
  private RestoreFixture cluster;

  @BeforeEach
  void start() {
    cluster = new RestoreFixture(dir.resolve("cluster"), RawFormat.V1);
    cluster.run(Exit.OK, "txn", "put", "k", "first");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void startLog() {
    cluster.run(Exit.OK, "log", "start", "--storage=" + dir + "/log", "--flush-interval=1h");
    cluster.run(Exit.OK, "backup", "full", "--storage=" + dir + "/full");
  }

  private String[] restore(String prefix, Object to) {
    return "restore point --full=%1$s/full --log=%1$s/log --only-prefix=k --into-prefix=%2$s --to=%3$s"
        .formatted(dir, prefix, to)
        .split(" ");
  }

  @Test
  void aPauseAndAStopBothFlushAndAStopFailsIfItCannot() throws IOException {
    startLog();
    cluster.run(Exit.OK, "txn", "put", "k", "before the pause");
    cluster.run(Exit.OK, "log", "pause");
    cluster.run(Exit.OK, restore("a/", "latest"));
    assertThat(cluster.txnGet("a/k")).isEqualTo("before the pause");

    cluster.run(Exit.OK, "txn", "put", "k", "before the stop");
    cluster.rawPut("kr", "raw", 0);
    var header = dir.resolve("log/log/task.meta");
    var away = Files.move(header, dir.resolve("away"));
    assertThat(cluster.run(Exit.FAILED, "log", "stop")).contains("not stopped", "--force");
    Files.move(away, header);
    cluster.run(Exit.OK, "log", "stop");
    cluster.run(Exit.OK, restore("b/", "latest"));
    assertThat(cluster.txnGet("b/k") + cluster.rawGet("b/kr")).isEqualTo("before the stopraw");

    cluster.run(Exit.OK, "log", "start", "--storage=" + dir + "/lost");
    Files.delete(dir.resolve("lost/log/task.meta"));
    assertThat(cluster.run(Exit.OK, "log", "stop", "--force")).contains("the log lacks the writes");
  }

  @Test
  void theRemovalOfAScheduleFlushesItsPausedLog() {
    var storage = "--storage=" + dir + "/schedule";
    cluster.run(Exit.OK, "backup", "schedule", "set", storage, "--flush-interval=1h", "--wait");
    cluster.run(Exit.OK, "log", "pause");
    cluster.run(Exit.OK, "txn", "put", "k", "last");
    cluster.run(Exit.OK, "backup", "schedule", "remove");

    cluster.run(Exit.OK, "restore", "point", storage, "--to=latest", "--into-prefix=a/");
    assertThat(cluster.txnGet("a/k")).isEqualTo("last");
  }

  @Test
  void theScheduleShowsTheTimesToWhichRawKeysCannotBeRestored() throws IOException {
    var storage = "--storage=" + dir + "/schedule";
    cluster.rawPut("r", "1", 0);
    assertThat(cluster.run(Exit.OK, "backup", "schedule", "set", storage, "--wait"))
        .doesNotContain("raw gaps");
    cluster.run(Exit.OK, "log", "pause");
    cluster.rawPut("r", "2", 0);
    long inGap = cluster.timestamp();
    cluster.run(Exit.OK, "log", "resume");
    cluster.run(Exit.OK, "log", "flush");

    assertThat(cluster.run(Exit.OK, "backup", "schedule", "status")).contains("raw gaps");
    var status =
        new ObjectMapper().readTree(cluster.run(Exit.OK, "backup", "schedule", "status", "--json"));
    var from = status.at("/recoverable/raw_gaps/0/from").asText();
    var to = status.at("/recoverable/raw_gaps/0/to").asText();
    assertThat(Timestamps.toInstant(inGap)).isBetween(Instant.parse(from), Instant.parse(to));
    cluster.run(Exit.FAILED, "restore", "point", storage, "--to=" + inGap, "--into-prefix=a/");
    cluster.run(Exit.OK, "restore", "point", storage, "--to=" + to, "--into-prefix=a/");
    assertThat(cluster.rawGet("a/r")).isEqualTo("2");
  }

  @Test
  void aRestoreToAnyTimeHasTheKeysThatWereRevokedLater() {
    var storage = "--storage=" + dir + "/schedule";
    cluster.run(Exit.OK, "backup", "schedule", "set", storage, "--wait");
    long early = cluster.timestamp();
    var inFirstLog = revoke("a1");
    cluster.run(Exit.OK, "backup", "schedule", "remove");
    cluster.run(Exit.OK, "backup", "schedule", "set", storage, "--wait");
    var inSecondLog = revoke("b2");
    cluster.run(Exit.OK, "backup", "schedule", "remove");
    var inFull = revoke("c3");
    cluster.run(Exit.OK, "backup", "full", "--storage=" + dir + "/full");

    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1)) {
      target.run(Exit.OK, "restore", "point", storage, "--to=" + early);
      assertThat(definitions(target)).containsExactly(inFirstLog, inSecondLog);
      target.run(Exit.FAILED, "restore", "full", "--storage=" + dir + "/full");
      assertThat(definitions(target)).doesNotContain(inFull);
      target.run(Exit.OK, "restore", "full", "--storage=" + dir + "/full", "--into-prefix=a/");
      assertThat(definitions(target)).contains(inFull);
    }
  }

  private Definition revoke(String digits) {
    var key =
        Definition.newBuilder()
            .setKind(DefinitionsClient.REVOKED_KEY)
            .setId(digits.repeat(32))
            .setValue("app")
            .build();
    var _ = PdClient.await(definitionsOf(cluster).put(List.of(key)));
    return key;
  }

  private static List<Definition> definitions(RestoreFixture cluster) {
    return PdClient.await(definitionsOf(cluster).get(ByteString.EMPTY)).getDefinitionsList();
  }

  private static DefinitionsClient definitionsOf(RestoreFixture cluster) {
    var timeout = Duration.ofMinutes(1);
    return new DefinitionsClient(cluster.pd(), PdRetries.forJob(timeout, timeout));
  }

  @Test
  void aBackupThatHasLostItsDefinitionsIsRestoredOnlyOnRequest() throws IOException {
    var storage = "--storage=" + dir + "/full";
    cluster.run(Exit.OK, "backup", "full", storage);
    Files.delete(dir.resolve("full/definitions.meta"));

    assertThat(cluster.run(Exit.FAILED, "restore", "full", storage, "--into-prefix=a/"))
        .contains("--allow-incomplete");
  }

  @Test
  void aReplacementThatHasBackedUpItselfMustNameTheLostCluster() {
    var storage = "--storage=" + dir + "/schedule";
    cluster.run(Exit.OK, "backup", "schedule", "set", storage, "--wait");
    try (var target = new RestoreFixture(dir.resolve("target"), RawFormat.V1)) {
      target.run(Exit.OK, "backup", "schedule", "set", storage, "--wait");

      assertThat(target.run(Exit.FAILED, "restore", "point", storage, "--to=latest"))
          .contains("--cluster-id");
    }
  }

  @Test
  void aRerunContinuesOnlyARestoreOfTheStateThatItAsksFor() {
    startLog();
    long early = cluster.timestamp();
    cluster.run(Exit.OK, "txn", "put", "k", "second");
    cluster.run(Exit.OK, "log", "flush");
    cluster.interrupt(restore("a/", early));
    assertThat(cluster.run(Exit.FAILED, restore("a/", "latest"))).contains("--to " + early);
    cluster.run(Exit.FAILED, restore("a/", "-1ms"));
    cluster.run(Exit.OK, restore("a/", early));
    assertThat(cluster.txnGet("a/k")).isEqualTo("first");

    // The log is of this cluster, so it must not get the writes of the restores.
    cluster.run(Exit.OK, "log", "pause");
    cluster.interrupt(restore("b/", "latest"));
    assertThat(cluster.run(Exit.OK, restore("b/", "latest"))).contains("an earlier run");

    cluster.interrupt(restore("c/", "latest"));
    cluster.run(Exit.OK, "txn", "put", "k", "third");
    cluster.run(Exit.OK, "log", "stop");
    var refusal = cluster.run(Exit.FAILED, restore("c/", "latest"));
    cluster.run(Exit.OK, restore("c/", refusal.replaceFirst("(?s).*--to (\\d+).*", "$1")));
    assertThat(cluster.txnGet("c/k")).isEqualTo("second");
  }
}
