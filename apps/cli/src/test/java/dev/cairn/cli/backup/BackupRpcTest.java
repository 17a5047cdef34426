package dev.cairn.cli.backup;

import static dev.cairn.cli.backup.FullBackupFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.server.StoreServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kvproto.backup.AzureBlobStorage;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupMode;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import kvproto.backup.CairnBackupOptions;
import kvproto.backup.CipherInfo;
import kvproto.backup.CompressionType;
import kvproto.backup.File;
import kvproto.backup.GCS;
import kvproto.backup.Local;
import kvproto.backup.StorageBackend;
import kvproto.encryptionpb.EncryptionMethod;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// `backup.Backup/backup`, as `cairn backup full` and BR call it.
@Tag("full")
@Timeout(120)
final class BackupRpcTest {
  private static final long RUN = 5;

  @TempDir private Path dir;
  private FullBackupFixture cluster;

  @BeforeEach
  void start() {
    cluster = new FullBackupFixture(dir, RawFormat.V1);
    cluster.rawPut("raw", "1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /// A request of `cairn backup full`, whose progress file it writes.
  private BackupRequest.Builder request() {
    var location = dir.resolve("out").toString();
    long now = cluster.now();
    try (var storage = Storages.open(new StorageConfig(location, ""), cluster.env())) {
      JsonFile.write(
          storage, ProgressFile.NAME, new ProgressFile(1, RUN, now, RawFormat.V1, List.of()));
    }
    return BackupRequest.newBuilder()
        .setEndVersion(now)
        .setCairn(CairnBackupOptions.newBuilder().setStorageUrl(location).setRun(RUN));
  }

  /// The only response besides reports of progress.
  private BackupResponse send(BackupRequest.Builder request) {
    var responses = responses(cluster.firstStore(), request);
    responses.removeIf(response -> !response.hasError() && !response.hasCairnSegment());
    assertThat(responses).hasSize(1);
    return responses.getFirst();
  }

  private List<String> records(BackupResponse response) {
    var files =
        response.getFilesList().stream()
            .map(file ->
                new FileRef(file.getName(), file.getSize(), file.getCairnChecksum(), 0, 0, false))
            .toList();
    return cluster.records(dir.resolve("out"), files);
  }

  @Test
  void honoursTheRangeAndTheTimestamp() {
    cluster.put("a", "1");
    long commitTs = cluster.put("b", "2");
    cluster.put("s", "3");
    var request = request().setStartKey(bytes("b")).setEndKey(bytes("s"));
    cluster.put("b", "later");

    var response = send(request);
    assertThat(List.of(response.getStartKey(), response.getEndKey()))
        .containsExactly(bytes("b"), bytes("s"));
    assertThat(records(response)).containsExactly("b=2@" + commitTs, "raw raw=1");
  }

  @Test
  void reportsLocksAndInvalidTimestampsWithoutWriting() {
    cluster.prewrite(new FullBackupFixture.Txn("k", cluster.now(), 60_000, true), "k", "1");
    assertThat(send(request()).getError().getKvError().getLocked().getKey()).isEqualTo(bytes("k"));
    assertThat(
            send(request().setEndVersion(cluster.now() + (3_600_000L << 18))).getError().getMsg())
        .contains("ahead of PD");
    assertThat(send(request().setClusterId(7)).getError().hasClusterIdError()).isTrue();
    assertThat(dir.resolve("out/data")).doesNotExist();
  }

  @Test
  void refusesFieldsThatItCannotHonour() {
    var cipher = CipherInfo.newBuilder().setCipherType(EncryptionMethod.AES256_CTR);
    Map.of(
            "start_version", request().setStartVersion(1),
            "end_version", request().setEndVersion(-1),
            "cipher_info", request().setCipherInfo(cipher),
            "compression_type", request().setCompressionType(CompressionType.LZ4),
            "dst_api_version", request().setDstApiVersion(APIVersion.V2),
            "mode", request().setMode(BackupMode.FILE),
            "context.stale_read", request().setContext(Context.newBuilder().setStaleRead(true)),
            "start_key", request().setStartKey(bytes("b")).setEndKey(bytes("a")),
            "is_raw_kv", request().setIsRawKv(true),
            "storage_backend", request().setStorageBackend(StorageBackend.getDefaultInstance()))
        .forEach((field, request) ->
            assertThatThrownBy(() -> send(request))
                .hasMessageContainingAll("INVALID_ARGUMENT", field));
    assertThat(dir.resolve("out/data")).doesNotExist();
  }

  private BackupRequest.Builder brRequest() {
    var local = Local.newBuilder().setPath(dir.resolve("br").toString());
    return BackupRequest.newBuilder()
        .setEndVersion(cluster.now())
        .setCompressionType(CompressionType.ZSTD)
        .setStorageBackend(StorageBackend.newBuilder().setLocal(local));
  }

  private List<BackupResponse> responses(StoreServer store, BackupRequest.Builder request) {
    var channel = cluster.connection().channels().channel(store.address().toString());
    var responses = new ArrayList<BackupResponse>();
    BackupGrpc.newBlockingStub(channel).backup(request.build()).forEachRemaining(responses::add);
    return responses;
  }

  /// Repeats the request, as BR does, until `store` answers it without a Region error.
  private BackupResponse sendAsBr(StoreServer store, BackupRequest.Builder request) {
    var responses = responses(store, request);
    while (responses.isEmpty() || responses.getFirst().getError().hasRegionError()) {
      responses = responses(store, request);
    }
    assertThat(responses).hasSize(1);
    return responses.getFirst();
  }

  private BackupResponse sendAsBr(BackupRequest.Builder request) {
    return sendAsBr(cluster.firstStore(), request);
  }

  /// The number of pairs in the files of a successful response.
  private long pairs(BackupResponse response) {
    assertThat(response.hasError()).as("%s", response).isFalse();
    assertThat(response.getFilesList())
        .allSatisfy(
            file -> assertThat(dir.resolve("br").resolve(file.getName())).hasSize(file.getSize()));
    return response.getFilesList().stream().mapToLong(File::getTotalKvs).sum();
  }

  @Test
  void servesEveryKindOfBackupByBr() {
    cluster.put("a", "1");
    cluster.put("b", "v".repeat(1000));
    var full = brRequest();
    assertThat(pairs(sendAsBr(full))).isEqualTo(2);
    assertThat(pairs(sendAsBr(brRequest().setEndVersion(0).setIsRawKv(true)))).isEqualTo(1);
    var empty = sendAsBr(brRequest().setStartKey(bytes("x")).setEndKey(bytes("y")));
    assertThat(List.of(empty.getStartKey(), empty.getEndKey()))
        .containsExactly(bytes("x"), bytes("y"));
    assertThat(pairs(empty)).isZero();

    cluster.put("a", "");
    var txn = new FullBackupFixture.Txn("k", cluster.now(), 60_000, true);
    cluster.prewrite(txn, "k", "1");
    var incremental = brRequest().setStartVersion(full.getEndVersion());
    assertThat(sendAsBr(incremental).getError().getKvError().getLocked().getKey())
        .isEqualTo(bytes("k"));
    incremental.getContextBuilder().addResolvedLocks(txn.startTs());
    assertThat(pairs(sendAsBr(incremental))).isEqualTo(1);

    // BR gives up only for an error in a response that has these words.
    var gcs = StorageBackend.newBuilder().setGcs(GCS.getDefaultInstance());
    assertThat(sendAsBr(brRequest().setStorageBackend(gcs)).getError().getMsg())
        .contains("gcs://", "context canceled");
    var azure =
        StorageBackend.newBuilder().setAzureBlobStorage(AzureBlobStorage.getDefaultInstance());
    assertThat(sendAsBr(brRequest().setStorageBackend(azure)).getError().getMsg())
        .contains("azure://", "context canceled");
    var cipher = CipherInfo.newBuilder().setCipherType(EncryptionMethod.AES256_CTR);
    assertThat(sendAsBr(brRequest().setCipherInfo(cipher)).getError().getMsg())
        .contains("32 bytes", "context canceled");
    assertThat(sendAsBr(brRequest().setClusterId(7)).getError().hasClusterIdError()).isTrue();
  }

  /// BR 8 replaces the message by "context canceled".
  @Test
  void theStoreLogsWhyBrMustGiveUp() {
    var logger = (Logger) LoggerFactory.getLogger("dev.cairn.server.feature.backup");
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.WARN);
    try {
      var gcs = StorageBackend.newBuilder().setGcs(GCS.getDefaultInstance());
      assertThat(sendAsBr(brRequest().setStorageBackend(gcs)).hasError()).isTrue();
    } finally {
      logger.setLevel(null);
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .anySatisfy(line -> assertThat(line.getKeyValuePairs().toString()).contains("gcs://"));
  }

  @Tag("soak")
  @Test
  void aFollowerServesBrOnlyForAReplicaRead() {
    cluster.put("a", "1");
    var second = cluster.addStore(cluster.env());

    assertThat(pairs(sendAsBr(second, brRequest().setReplicaRead(true)))).isEqualTo(1);
    assertThat(responses(second, brRequest())).isEmpty();
  }
}
