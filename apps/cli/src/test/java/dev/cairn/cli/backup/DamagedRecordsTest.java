package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Change;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.rpc.placement.PdClient;
import java.nio.file.Path;
import java.util.stream.Stream;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backups, the check and the repair after transactional records were damaged, as raw requests
/// could in release 0.5. A restore's request does the damage here, since it checks nothing.
@Tag("full")
@Timeout(180)
final class DamagedRecordsTest {
  private static final String LONG_VALUE = "v".repeat(300);
  private static final String ALLOW = "--allow-incomplete";

  @TempDir private Path dir;
  private FullBackupFixture cluster;

  @BeforeEach
  void start() {
    cluster = new FullBackupFixture(dir.resolve("source"), RawFormat.V1);
    cluster.put("intact", LONG_VALUE);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Key stored(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  private FullBackupFixture.Txn prewrite(String key) {
    var txn = new FullBackupFixture.Txn(key, cluster.now(), 60_000, true);
    cluster.prewrite(txn, key, LONG_VALUE);
    return txn;
  }

  private void deleteValue(FullBackupFixture.Txn txn) {
    byte[] place = StoredKeys.version(stored(txn.primary()), txn.startTs());
    damage("default", txn.primary(), place, true);
  }

  private void damage(String family, String key, byte[] place, boolean deletes) {
    var request =
        RestoreWriteRequest.newBuilder().setRawFormat("V1").setCommitTs(1).setUndo(deletes);
    request
        .addRecordsBuilder()
        .setRawCf(family)
        .setKey(ByteString.copyFrom(place))
        .setValue(FullBackupFixture.bytes("?"));
    cluster.send(
        key,
        true,
        (stub, to) ->
            RestoreGrpc.newBlockingStub(stub.getChannel()).write(request.setContext(to).build()));
  }

  private void commitWithoutValue(String key) {
    var txn = prewrite(key);
    deleteValue(txn);
    cluster.commit(txn, key);
  }

  private void overwrite(String family, String key, byte[] place) {
    damage(family, key, place, false);
  }

  /// Runs a command line, in which `~` stands for the test's directory.
  private String run(int code, String line) {
    var words =
        Stream.of(line.split(" "))
            .map(word -> word.replace("~", dir.toString()))
            .toArray(String[]::new);
    return line.matches("backup (list|verify).*")
        ? FullBackupFixture.offline(code, words)
        : cluster.cairn(code, words);
  }

  @Test
  void aBackupSavesTheOtherKeysAndIsCompleteAgainAfterTheRepair() {
    commitWithoutValue("no-value");
    cluster.put("bad-write", "outdated");
    overwrite(
        "write",
        "bad-write",
        StoredKeys.version(stored("bad-write"), cluster.put("bad-write", "1")));
    cluster.put("bad-lock", "kept");
    overwrite("lock", "bad-lock", stored("bad-lock").bytes());
    String[] keys = {"no-value", "bad-write", "bad-lock"};

    assertThat(run(Exit.FAILED, "backup full --storage ~/b/one"))
        .contains(keys)
        .doesNotContain("completed");
    assertThat(run(Exit.FAILED, "backup verify --storage ~/b/one")).contains(keys);
    assertThat(run(Exit.FAILED, "backup list --storage ~/b")).contains(" incomplete ");
    var restore = "restore full --storage ~/b/one --prefix r/ ";
    assertThat(run(Exit.FAILED, restore)).contains(keys).contains(ALLOW);
    assertThat(run(Exit.OK, restore + ALLOW)).contains(keys).contains("verified 1 keys");
    assertThat(run(Exit.FAILED, "txn get no-value")).contains("region --check");
    assertThat(run(Exit.FAILED, "export --txn ~/export")).contains("region --check");
    assertThat(run(Exit.FAILED, "ctl region --check")).contains(keys).contains("--repair");

    assertThat(run(Exit.OK, "ctl region --check --repair")).contains(keys).contains("No problems");

    run(Exit.OK, "backup full --storage ~/b/two");
    assertThat(cluster.records(dir.resolve("b/two")))
        .map(record -> record.substring(0, record.indexOf('=')))
        .containsExactly("bad-lock", "intact", "r/intact");
  }

  @Test
  void theLogGoesOnAndARestoreNamesWhatItLacks() {
    run(Exit.OK, "log start --storage ~/log --flush-interval 1h");
    run(Exit.OK, "backup full --storage ~/full");
    var saved = prewrite("saved-in-time");
    long before = cluster.commit(saved, "saved-in-time");
    run(Exit.OK, "log flush");
    deleteValue(saved);
    commitWithoutValue("while-running");
    overwrite("lock", "bad-lock", stored("bad-lock").bytes());
    run(Exit.OK, "log flush");
    run(Exit.OK, "log pause");
    commitWithoutValue("while-paused");
    overwrite("write", "bad-write", StoredKeys.version(stored("bad-write"), cluster.now()));
    run(Exit.OK, "log resume");
    run(Exit.OK, "log flush");
    long damaged = cluster.now();
    run(Exit.OK, "ctl region --check --repair");
    long repaired = cluster.now();
    run(Exit.OK, "log flush");

    var restore = "restore point --full ~/full --log ~/log --to ";
    assertThat(run(Exit.FAILED, restore + damaged + " --prefix a/"))
        .contains("while-running", "while-paused", "bad-write", ALLOW)
        .doesNotContain("saved-in-time");
    assertThat(run(Exit.OK, restore + damaged + " --prefix a/ " + ALLOW))
        .contains("verified 2 keys");
    assertThat(run(Exit.OK, restore + before + " --prefix b/")).contains("verified 2 keys");
    assertThat(run(Exit.OK, restore + repaired + " --prefix c/")).contains("verified 1 keys");
  }

  @Test
  void locksThatDependOnADamagedPrimaryStopNeitherTheLogNorABackup() throws InterruptedException {
    run(Exit.OK, "log start --storage ~/log --flush-interval 1s");
    cluster.put("secondary", "old");
    var txn = new FullBackupFixture.Txn("primary", cluster.now(), 20_000, true);
    cluster.prewrite(txn, "primary", "new");
    cluster.prewrite(txn, "secondary", "new");
    run(Exit.OK, "backup full --storage ~/full");
    long commitTs = cluster.commit(txn, "primary");
    overwrite("write", "primary", StoredKeys.version(stored("primary"), commitTs));
    long later = cluster.put("later", "1");

    assertThat(run(Exit.FAILED, "backup full --storage ~/during"))
        .contains("incomplete", "primary", "secondary");
    // PD looks for such locks once the checkpoint is 30 s late.
    while (checkpoint() <= later) {
      Thread.sleep(200);
    }

    var restore = "restore point --full ~/full --log ~/log --prefix a/ --to " + later;
    assertThat(run(Exit.FAILED, restore)).contains("secondary", ALLOW);
    run(Exit.OK, restore + " " + ALLOW);
    assertThat(run(Exit.OK, "txn get a/later")).contains("1");

    run(Exit.OK, "ctl region --check --repair");
    run(Exit.OK, "backup full --storage ~/repaired");
    run(Exit.OK, "log flush");
    run(Exit.OK, "restore point --full ~/repaired --log ~/log --prefix b/ --to latest");
  }

  private long checkpoint() {
    return PdClient.await(cluster.connection().pd().logTask().status()).getTask().getCheckpoint();
  }

  @Test
  void theLossOfManyValuesIsRepaired() {
    var request =
        PrewriteRequest.newBuilder()
            .setPrimaryLock(FullBackupFixture.bytes("old/0"))
            .setStartVersion(cluster.now())
            .setTryOnePc(true);
    for (int i = 0; i < 300; i++) {
      request
          .addMutationsBuilder()
          .setKey(FullBackupFixture.bytes("old/" + i))
          .setValue(FullBackupFixture.bytes(LONG_VALUE));
    }
    cluster.send("old/", true, (stub, to) -> stub.kvPrewrite(request.setContext(to).build()));
    var pending = prewrite("old/pending");
    deleteValue(pending);
    for (int i = 0; i < 300; i++) {
      deleteValue(new FullBackupFixture.Txn("old/" + i, request.getStartVersion(), 0, false));
    }
    long rewritten = cluster.put("old/7", "again");

    assertThat(run(Exit.FAILED, "ctl region --check")).contains("transactional keys: 300");
    assertThat(run(Exit.OK, "ctl region --check --repair").lines())
        .filteredOn(line -> line.startsWith("Repaired"))
        .hasSize(300);

    cluster.commit(pending, "old/pending");
    run(Exit.OK, "backup full --storage ~/full");
    assertThat(cluster.records(dir.resolve("full")))
        .hasSize(2)
        .contains("old/7=again@" + rewritten);
  }

  @Test
  void theRepairNeitherExposesAnOutdatedValueNorDeletesAReadableOne() {
    overwrite("write", "intact", StoredKeys.version(stored("intact"), Long.MAX_VALUE));
    cluster.put("locked", "outdated");
    long newest = cluster.put("locked", "newest");
    cluster.prewrite(
        new FullBackupFixture.Txn("locked", cluster.now(), 1, true), "locked", "abandoned");
    overwrite("write", "locked", StoredKeys.version(stored("locked"), newest));

    assertThat(run(Exit.FAILED, "ctl region --check --repair")).contains("transactional keys: 1");

    assertThat(run(Exit.FAILED, "txn get locked")).contains("is missing");
    assertThat(run(Exit.OK, "txn get intact")).contains(LONG_VALUE);
    run(Exit.OK, "ctl region --check --repair");
  }

  @Test
  void aScheduledRunFailsAndKeepsItsIncompleteBackup() {
    commitWithoutValue("no-value");

    assertThat(run(Exit.FAILED, "backup schedule set --wait --storage ~/b"))
        .contains("is incomplete", "no-value");

    assertThat(run(Exit.FAILED, "backup list --storage ~/b")).contains(" incomplete ");
  }

  @Test
  void aWatchSeesTheRepairAndOneFromBeforeTheDamageFails() {
    long before = cluster.now();
    commitWithoutValue("no-value");
    overwrite("lock", "bad-lock", stored("bad-lock").bytes());

    try (var client = CairnClient.connect(cluster.pdAddress());
        var watch = client.watch(Range.all(), WatchOptions.from(cluster.now()))) {
      run(Exit.OK, "ctl region --check --repair");
      assertThat(watch.next().changes()).map(Change::keyString).containsExactly("no-value");
    }
    assertThat(run(Exit.FAILED, "watch --from " + before)).contains("region --check");
  }
}
