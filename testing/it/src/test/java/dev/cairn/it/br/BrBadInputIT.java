package dev.cairn.it.br;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrListener;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.SstFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.backup.BackupMeta;
import kvproto.import_sstpb.RewriteRule;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each bad backup gets an error in a response, and none of its keys is stored.
@Tag("soak")
final class BrBadInputIT {
  private static final Table TABLE = new Table(100);
  private static final AtomicLong NEXT_TABLE_ID = new AtomicLong(200);

  private static BrFixture cluster;

  private final RewriteRule rule =
      BrClient.rule(TABLE.prefix(), Table.prefix(NEXT_TABLE_ID.getAndIncrement()));

  @TempDir private Path directory;
  private BrStorage storage;
  private BackupMeta meta;

  @BeforeAll
  static void start() {
    cluster = BrFixture.start(1);
    TABLE.write(cluster.client, 0, 600);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void backUp() {
    storage = BrStorage.local(directory.resolve("backup")).withKey(BrFixture.KEY);
    meta = cluster.br.backUpTables(storage, List.of(TABLE.prefix()), 0);
  }

  /// The store must also accept a good backup for the same keys afterwards.
  @AfterEach
  void assertNothingWasIngested() {
    var keys = Range.prefix(rule.getNewKeyPrefix().toByteArray());
    assertThat(cluster.client.txn().snapshot().scan(keys)).isEmpty();
    cluster.br.setListener(new BrListener() {});
    var good = BrStorage.local(directory.resolve("good"));
    var goodMeta = cluster.br.backUpTables(good, List.of(TABLE.prefix()), 0);
    cluster.br.restoreTables(good, goodMeta, List.of(rule));
    TABLE.assertStoredAs(cluster.client, rule.getNewKeyPrefix());
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "write"})
  void aTruncatedFileIsRefused(String columnFamily) throws IOException {
    try (var file = new RandomAccessFile(path(columnFamily).toFile(), "rw")) {
      file.setLength(file.length() - 1);
    }
    assertRefused("download", name(columnFamily));
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "write"})
  void anAlteredFileIsRefused(String columnFamily) throws IOException {
    SstFiles.flipByte(path(columnFamily));
    assertRefused("download", name(columnFamily));
  }

  @Test
  void aWrongKeyIsRefused() {
    var wrongKey = "fedcba9876543210".repeat(4);
    storage = storage.withKey(wrongKey);
    assertRefused("download", "key");
  }

  @Test
  void anotherApiVersionIsRefused() {
    meta = meta.toBuilder().setApiVersion(APIVersion.V1TTL).build();
    assertRefused("ingest", "API");
  }

  @Test
  void aNameThatLeavesTheStorageIsRefused() throws IOException {
    var outside = "../write.sst";
    Files.move(path("write"), directory.resolve("backup").resolve(outside));
    var changed = meta.toBuilder();
    changed.getFilesBuilderList().stream()
        .filter(file -> file.getCf().equals("write"))
        .forEach(file -> file.setName(outside));
    meta = changed.build();
    assertRefused("download", outside);
  }

  private String name(String columnFamily) {
    return meta.getFilesList().stream()
        .filter(file -> file.getCf().equals(columnFamily))
        .findFirst()
        .orElseThrow()
        .getName();
  }

  private Path path(String columnFamily) {
    return directory.resolve("backup").resolve(name(columnFamily));
  }

  /// BR repeats a refused step for over a minute, so this stops it at the first refusal.
  private void assertRefused(String step, String text) {
    cluster.br.setListener(
        new BrListener() {
          @Override
          public void onRetry(String cause) {
            if (cause.startsWith(step + ": ") && cause.contains(text)) {
              throw new AssertionError("refused: " + cause);
            }
          }
        });
    assertThatThrownBy(() -> cluster.br.restoreTables(storage, meta, List.of(rule)))
        .hasMessageContaining("refused: ");
  }
}
