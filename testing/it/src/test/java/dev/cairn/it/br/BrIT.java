package dev.cairn.it.br;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrListener;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import kvproto.backup.BackupMeta;
import kvproto.backup.File;
import kvproto.import_sstpb.RewriteRule;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.metapb.Peer;
import kvproto.pdpb.Region;
import kvproto.tikvpb.TikvGrpc.TikvBlockingStub;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backup and restore of tables on three stores, through splits and the deaths of leaders. The
/// client's listener injects each fault at the point where it must hit.
final class BrIT {
  private static final int ROWS = 600;
  private static final ByteString LOCKED_VALUE = copyFromUtf8("locked ".repeat(50));

  private final Table orders = new Table(100);
  private final Table items = new Table(101);
  private final List<ByteString> tables = List.of(orders.prefix(), items.prefix());
  private final RewriteRule ordersRule = BrClient.rule(orders.prefix(), Table.prefix(201));
  private final RewriteRule itemsRule = BrClient.rule(items.prefix(), Table.prefix(200));

  @TempDir private Path directory;
  private BrFixture cluster;
  private long pendingTs;

  @Test
  void tablesAreRestoredUnderNewPrefixesThroughSplitsAndDeadLeaders() throws IOException {
    try (var started = BrFixture.start(3)) {
      cluster = started;
      try {
        fill();
        var full = storage("full");
        full.writeMeta(backUpThroughFaults(full));
        var meta = full.readMeta();
        restoreThroughSplit(full, meta);
        restoreThroughDeadLeader(full, meta);
        restoreThroughLeaderTransfer(full, meta);
        backUpAndRestoreChanges(meta.getEndVersion());
        restoreWithCairn();
      } catch (AssertionError | RuntimeException failure) {
        cluster.servers.addStateTo(failure);
        throw failure;
      }
    }
  }

  private BrStorage storage(String name) {
    return BrStorage.local(directory.resolve(name)).withKey(BrFixture.KEY);
  }

  /// Leaves overwritten and deleted versions, and the locks of three transactions.
  private void fill() {
    cluster.split(Table.recordKey(orders.prefix(), ROWS / 2));
    orders.write(cluster.client, 0, ROWS).write(cluster.client, 0, 30);
    orders.delete(cluster.client, 20, 40);
    items.write(cluster.client, 0, ROWS);
    long live = Duration.ofHours(1).toMillis();
    long committed = cluster.br.timestamp();
    var primary = Table.recordKey(items.prefix(), ROWS);
    prewrite(primary, primary, committed, live);
    prewrite(Table.recordKey(items.prefix(), ROWS + 1), primary, committed, live);
    commit(primary, committed);
    items.expect(ROWS, LOCKED_VALUE);
    items.expect(ROWS + 1, LOCKED_VALUE);
    var abandoned = Table.recordKey(items.prefix(), ROWS + 2);
    prewrite(abandoned, abandoned, cluster.br.timestamp(), 1);
    var pending = Table.recordKey(items.prefix(), ROWS + 3);
    pendingTs = cluster.br.timestamp();
    prewrite(pending, pending, pendingTs, live);
  }

  private void prewrite(ByteString key, ByteString primary, long startTs, long ttlMillis) {
    var request =
        PrewriteRequest.newBuilder()
            .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(LOCKED_VALUE))
            .setPrimaryLock(primary)
            .setStartVersion(startTs)
            .setMinCommitTs(startTs + 1)
            .setLockTtl(ttlMillis);
    atLeader(
        key,
        (stub, context) -> {
          var response = stub.kvPrewrite(request.setContext(context).build());
          return !response.hasRegionError() && response.getErrorsCount() == 0;
        });
  }

  private void commit(ByteString key, long startTs) {
    var request =
        CommitRequest.newBuilder()
            .addKeys(key)
            .setStartVersion(startTs)
            .setCommitVersion(cluster.br.timestamp());
    atLeader(
        key,
        (stub, context) -> {
          var response = stub.kvCommit(request.setContext(context).build());
          return !response.hasRegionError() && !response.hasError();
        });
  }

  private void atLeader(ByteString key, BiFunction<TikvBlockingStub, Context, Boolean> call) {
    var stored = BrFixture.encoded(key);
    RealCluster.awaiting("the leader accepts the request")
        .until(() -> {
          var leader = cluster.servers.replica(cluster.servers.awaitLeader(stored), stored);
          return call.apply(leader.stub(), leader.leaderContext());
        });
  }

  /// The locks keep a range incomplete, whose Region then splits and loses its leader.
  private BackupMeta backUpThroughFaults(BrStorage storage) {
    var splitKey = Table.recordKey(items.prefix(), ROWS / 2);
    var fault =
        new Fault(() -> {
          cluster.split(splitKey);
          cluster.servers.awaitLeader(BrFixture.encoded(splitKey)).process().kill();
        });
    cluster.br.setListener(fault);
    var meta = cluster.br.backUpTables(storage, tables, 0);

    assertThat(fault.lockedKeys)
        .contains(
            Table.recordKey(items.prefix(), ROWS + 1),
            Table.recordKey(items.prefix(), ROWS + 2),
            Table.recordKey(items.prefix(), ROWS + 3));
    assertThat(fault.retries).anyMatch(cause -> cause.startsWith("UNAVAILABLE"));
    assertThat(meta.getFilesList()).extracting(File::getStartKey).contains(splitKey);
    assertThat(meta.getFilesList()).extracting(File::getCf).contains("default", "write");
    cluster.servers.start();
    for (var table : List.of(orders, items)) {
      assertThat(BrChecksum.ofFiles(meta, table.prefix()))
          .isEqualTo(table.checksum())
          .isEqualTo(cluster.br.checksum(table.prefix(), table.prefix(), meta.getEndVersion()));
    }
    return meta;
  }

  private void restoreThroughSplit(BrStorage storage, BackupMeta meta) {
    // A key of the table, so that the first Region's range ends with a key of the second.
    var fault = new Fault(() -> cluster.split(Table.recordKey(ordersRule.getNewKeyPrefix(), 99)));
    cluster.br.setListener(fault);
    cluster.br.restoreTables(storage, meta, List.of(ordersRule));

    assertThat(fault.retries).anyMatch(cause -> cause.matches("ingest: .*epoch_not_match.*"));
    assertThat(fault.downloads).as("one Region, then its halves").hasSizeGreaterThanOrEqualTo(3);
    cluster.br.verify(meta, ordersRule);
    orders.assertStoredAs(cluster.client, ordersRule.getNewKeyPrefix());
  }

  /// The client starts again with downloads on every replica, so the store must come back.
  private void restoreThroughDeadLeader(BrStorage storage, BackupMeta meta) {
    var key = BrFixture.encoded(Table.recordKey(itemsRule.getNewKeyPrefix(), 0));
    Fault fault =
        new Fault(() -> cluster.servers.awaitLeader(key).process().kill()) {
          @Override
          public void onRetry(String cause) {
            super.onRetry(cause);
            if (cause.startsWith("UNAVAILABLE")) {
              cluster.servers.awaitLeader(key);
              cluster.servers.start();
            }
          }
        };
    cluster.br.setListener(fault);
    cluster.br.restoreTables(storage, meta, List.of(itemsRule));

    assertThat(fault.retries).anyMatch(cause -> cause.startsWith("UNAVAILABLE"));
    assertThat(fault.downloads).hasSizeGreaterThan(1);
    cluster.br.verify(meta, itemsRule);
    items.assertStoredAs(cluster.client, itemsRule.getNewKeyPrefix());
  }

  private void restoreThroughLeaderTransfer(BrStorage storage, BackupMeta meta) {
    var rule = BrClient.rule(items.prefix(), Table.prefix(202));
    var key = BrFixture.encoded(Table.recordKey(rule.getNewKeyPrefix(), 0));
    var fault = new Fault(() -> transferLeader(key));
    cluster.br.setListener(fault);
    cluster.br.restoreTables(storage, meta, List.of(rule));

    assertThat(fault.retries).anyMatch(cause -> cause.matches("ingest: .*not_leader.*"));
    assertThat(fault.downloads).as("the new leader needs no new download").hasSize(1);
    cluster.br.verify(meta, rule);
  }

  private void transferLeader(ByteString key) {
    var pd = cluster.servers.pdView();
    var region = pd.region(key);
    long target =
        region.getRegion().getPeersList().stream()
            .mapToLong(Peer::getStoreId)
            .filter(store -> store != region.getLeader().getStoreId())
            .findFirst()
            .orElseThrow();
    var operator =
        "{\"name\": \"transfer-leader\", \"region_id\": %d, \"to_store_id\": %d}"
            .formatted(region.getRegion().getId(), target);
    RealCluster.awaiting("another leader")
        .until(() -> {
          var _ = cluster.servers.pd().post("/pd/api/v1/operators", operator);
          return pd.region(key).getLeader().getStoreId() == target;
        });
  }

  /// One table keeps its timestamps, and the other gets a new one.
  private void backUpAndRestoreChanges(long lastBackupTs) {
    for (var table : List.of(orders, items)) {
      table.write(cluster.client, 30, 60).write(cluster.client, ROWS + 10, ROWS + 20);
      table.delete(cluster.client, 50, 110);
    }
    var storage = storage("incremental");
    var meta = cluster.br.backUpTables(storage, tables, lastBackupTs);
    assertThat(BrChecksum.ofFiles(meta, orders.prefix()).pairs()).isBetween(1L, 2L * 90);

    var restamped = itemsRule.toBuilder().setNewTimestamp(cluster.br.timestamp()).build();
    cluster.br.restoreTables(storage, meta, List.of(ordersRule, restamped));
    orders.assertStoredAs(cluster.client, ordersRule.getNewKeyPrefix());
    items.assertStoredAs(cluster.client, itemsRule.getNewKeyPrefix());
    long now = cluster.br.timestamp();
    assertThat(cluster.br.checksum(ordersRule.getNewKeyPrefix(), orders.prefix(), now))
        .isEqualTo(orders.checksum());
    assertThat(cluster.br.checksum(itemsRule.getNewKeyPrefix(), items.prefix(), now))
        .isEqualTo(items.checksum());
  }

  private void restoreWithCairn() throws IOException {
    // A transactional backup cannot read past a lock.
    commit(Table.recordKey(items.prefix(), ROWS + 3), pendingTs);
    items.expect(ROWS + 3, LOCKED_VALUE);
    var storage = storage("txn");
    storage.writeMeta(cluster.br.backUpTxn(storage));
    cluster.cairn(
        "restore",
        "full",
        "--storage=" + directory.resolve("txn"),
        "--crypter.key=" + BrFixture.KEY,
        "--prefix=copy/");
    orders.assertStoredAs(cluster.client, copyFromUtf8("copy/").concat(orders.prefix()));
    items.assertStoredAs(cluster.client, copyFromUtf8("copy/").concat(items.prefix()));
  }

  /// Injects a fault at the first lock or download, and records what the client sees.
  private static class Fault implements BrListener {
    private final List<ByteString> lockedKeys = new CopyOnWriteArrayList<>();
    private final List<Region> downloads = new CopyOnWriteArrayList<>();
    private final List<String> retries = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasHit = new AtomicBoolean();
    private final Runnable action;

    Fault(Runnable action) {
      this.action = action;
    }

    @Override
    public void onLock(LockInfo lock) {
      lockedKeys.add(lock.getKey());
      hit();
    }

    @Override
    public void onDownloaded(Region region) {
      downloads.add(region);
      hit();
    }

    @Override
    public void onRetry(String cause) {
      retries.add(cause);
    }

    private void hit() {
      if (!hasHit.getAndSet(true)) {
        action.run();
      }
    }
  }
}
