package dev.cairn.server.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.br.BrKeys;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.rocks.BackupSstWriter;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import kvproto.encryptionpb.EncryptionMethod;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DownloadRequestType;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.RewriteRule;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawScanRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores files as BR does. The store has one Region, from `b` to `y`.
final class DownloadTest {
  private static final String BACKUPS_PROPERTY = "cairn.brBackups";
  private static final Context CONTEXT = GrpcTestServer.context();
  private static final String LONG = "v".repeat(300);
  private static final String TEN_FF = "\377".repeat(10);

  @TempDir Path directory;

  private GrpcTestServer store;
  private ImportSSTGrpc.ImportSSTBlockingStub calls;
  private TxnRequestSender client;
  private int uuids;

  private void start(RawFormat format) {
    store = GrpcTestServer.withExtensions(format);
    store.timestamp = 1000;
    calls = ImportSSTGrpc.newBlockingStub(store.channel);
    client = new TxnRequestSender(store.client(), CONTEXT);
  }

  @AfterEach
  void close() {
    assertThat(store.unexpected).isEmpty();
    store.awaitMemoryReleased();
    store.close();
  }

  private static byte[] raw(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static ByteString wire(String text) {
    return ByteString.copyFrom(raw(text));
  }

  private static byte[] version(String key, long timestamp) {
    return StoredKeys.version(StoredKeys.of(raw(key)), timestamp);
  }

  private static byte[] put(long startTs, @Nullable String shortValue) {
    return WriteRecord.of(
            WriteRecord.Kind.PUT, startTs, shortValue == null ? null : raw(shortValue))
        .encode();
  }

  /// Writes a file of alternating keys and values, and returns a request for all of it.
  private DownloadRequest.Builder file(String family, byte[]... pairs) {
    var name = "file" + uuids + "_" + family + ".sst";
    try (var writer =
        new BackupSstWriter(
            SystemEnv.create().disk(), directory.resolve(name), Compression.NO, 0)) {
      for (int i = 0; i < pairs.length; i += 2) {
        writer.put(BrKeys.fileKey(pairs[i]), pairs[i + 1]);
      }
      writer.finish();
    }
    return request(directory.resolve(name), family);
  }

  private DownloadRequest.Builder request(Path file, String family) {
    var request = DownloadRequest.newBuilder().setName(file.getFileName().toString());
    request.getStorageBackendBuilder().getLocalBuilder().setPath(file.getParent().toString());
    request.getSstBuilder().setCfName(family).setLength(file.toFile().length());
    return between(withNewUuid(request.setIsRawKv(true)), "", TEN_FF);
  }

  private DownloadRequest.Builder withNewUuid(DownloadRequest.Builder request) {
    request.getSstBuilder().setUuid(wire("%016d".formatted(uuids++)));
    return request;
  }

  private static DownloadRequest.Builder between(
      DownloadRequest.Builder request, String start, String end) {
    request.getSstBuilder().getRangeBuilder().setStart(wire(start)).setEnd(wire(end));
    return request;
  }

  private static DownloadRequest.Builder renamed(
      DownloadRequest.Builder request, String from, String to) {
    request.setIsRawKv(false).setRequestType(DownloadRequestType.Keyspace);
    request.getRewriteRuleBuilder().setOldKeyPrefix(wire(from)).setNewKeyPrefix(wire(to));
    return between(request, to, to + TEN_FF);
  }

  private String downloadError(DownloadRequest.Builder request) {
    return calls.download(request.build()).getError().getMessage();
  }

  private MultiIngestRequest download(APIVersion label, DownloadRequest.Builder... requests) {
    var ingest = MultiIngestRequest.newBuilder().setContext(CONTEXT);
    for (var request : requests) {
      var response = calls.download(request.build());
      assertThat(response.hasRange()).as(response.toString()).isTrue();
      ingest.addSsts(
          request.getSst().toBuilder().setRange(response.getRange()).setApiVersion(label));
    }
    return ingest.build();
  }

  /// Returns the ingest's error message, which is empty after a success.
  private String restore(APIVersion label, DownloadRequest.Builder... requests) {
    return calls.multiIngest(download(label, requests)).getError().getMessage();
  }

  private List<String> scan(long timestamp) {
    return client.texts(client.scan("b", timestamp));
  }

  private byte @Nullable [] stored(String key) {
    return store.kv.stored(Key.of(raw(key)));
  }

  @Test
  void versionsGetTheNewPrefixAndKeepTheirCommitTs() {
    start(RawFormat.V1);
    client.put(5, "old", "table2_d");
    var deletion = WriteRecord.of(WriteRecord.Kind.DELETE, 21, null).encode();
    var values = renamed(file("default", version("a1_b", 15), raw(LONG)), "a1_", "table2_");
    var records =
        file(
            "write",
            version("a0_x", 20),
            put(15, "other table"),
            version("a1_a", 20),
            put(15, "short"),
            version("a1_b", 20),
            put(15, null),
            version("a1_d", 22),
            deletion,
            version("a1_e", 20),
            put(15, "next Region"));
    between(renamed(records, "a1_", "table2_"), "table2_", "table2_e");

    var ingest = download(APIVersion.V1, records, values);
    var range = ingest.getSsts(0).getRange();
    assertThat(range.getStart().toByteArray()).isEqualTo(version("table2_a", 20));
    assertThat(range.getEnd().toByteArray()).isEqualTo(version("table2_d", 22));
    assertThat(scan(30)).containsExactly("table2_d=old");
    store.kv.refuseWith(new RegionError.NotLeader(CONTEXT.getRegionId(), null));
    assertThat(calls.multiIngest(ingest).getError().hasNotLeader()).isTrue();
    store.kv.refuseWith(null);
    assertThat(calls.multiIngest(ingest)).hasToString("");

    assertThat(scan(30)).containsExactly("table2_a=short", "table2_b=" + LONG);
    assertThat(scan(19)).containsExactly("table2_d=old");
    // Log backup and change feeds expect an imported value at its commit ts.
    assertThat(store.kv.stored(Key.of(version("table2_b", 20)))).isNotNull();
    assertThat(store.kv.stored(Key.of(version("table2_b", 15)))).isNull();
    assertThat(
            calls
                .download(between(withNewUuid(records), "table2_f", "table2_g").build())
                .getIsEmpty())
        .isTrue();
  }

  @Test
  void aRawFileDamagesNoTransaction() {
    start(RawFormat.V1);
    client.put(5, LONG, "d");

    assertThat(restore(APIVersion.V1, file("default", version("d", 5), raw("raw"))))
        .contains("holds the value of a transaction");
    byte[] amongVersions = Arrays.copyOf(version("d", 7), version("d", 7).length + 1);
    assertThat(restore(APIVersion.V1, file("write", amongVersions, raw("raw"))))
        .contains("among a transaction's write records");
    assertThat(scan(30)).containsExactly("d=" + LONG);
  }

  @Test
  void aRuleFiltersAndReplacesTimestamps() {
    start(RawFormat.V1);
    var values = file("default", version("e", 19), raw(LONG));
    var records =
        file(
            "write",
            version("c", 10),
            put(9, "early"),
            version("d", 40),
            put(39, "late"),
            version("d", 30),
            put(29, "kept"),
            version("e", 20),
            put(19, null),
            version("f", 31),
            put(30, "late"));
    var rule = RewriteRule.newBuilder().setNewTimestamp(100);
    values.setRewriteRule(rule);
    assertThat(restore(APIVersion.V1, values, records.setRewriteRule(rule))).contains("repeated");

    rule.setIgnoreBeforeTimestamp(20).setIgnoreAfterTimestamp(30);
    assertThat(restore(APIVersion.V1, values, withNewUuid(records).setRewriteRule(rule))).isEmpty();

    assertThat(scan(99)).isEmpty();
    assertThat(scan(100)).containsExactly("d=kept", "e=" + LONG);
  }

  @Test
  void aLongValueMustComeWithItsRecordOrBeforeIt() {
    start(RawFormat.V1);
    var records = file("write", version("c", 20), put(15, null));
    assertThat(restore(APIVersion.V1, records)).contains(records.getName(), "is missing");

    assertThat(restore(APIVersion.V1, file("default", version("c", 15), raw(LONG)))).isEmpty();
    assertThat(restore(APIVersion.V1, records)).isEmpty();

    assertThat(scan(20)).containsExactly("c=" + LONG);
  }

  @Test
  void aLongValueThatCameBeforeItsRecordIsMovedToItsCommitTs() {
    start(RawFormat.V1);
    assertThat(restore(APIVersion.V1, file("default", version("c", 15), raw(LONG)))).isEmpty();
    var records = file("write", version("c", 20), put(15, null));

    assertThat(restore(APIVersion.V1, records)).isEmpty();
    assertThat(store.kv.stored(Key.of(version("c", 15)))).isNull();
    assertThat(restore(APIVersion.V1, withNewUuid(records))).isEmpty();

    assertThat(scan(20)).containsExactly("c=" + LONG);
  }

  /// `br restore txn` downloads and ingests each file on its own, and all at the same time.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theTwoFilesOfARangeCanBeIngestedInEitherOrder(boolean isWriteFirst) throws IOException {
    start(RawFormat.V1);
    var values = named("1_2_default.sst", file("default", version("c", 15), raw(LONG)));
    var records = named("1_2_write.sst", file("write", version("c", 20), put(15, null)));
    var otherRange = named("1_3_write.sst", file("write", version("d", 20), put(15, "other")));
    var ingests = List.of(download(APIVersion.V1, values), download(APIVersion.V1, records));
    var _ = download(APIVersion.V1, otherRange);

    for (var ingest : isWriteFirst ? ingests.reversed() : ingests) {
      assertThat(calls.multiIngest(ingest)).hasToString("");
      assertThat(store.kv.stored(Key.of(version("c", 15)))).isNull();
    }

    assertThat(scan(20)).containsExactly("c=" + LONG);
  }

  @Test
  void aWriteFileWaitsForItsDefaultFileThatIsStillBeingDownloaded()
      throws ExecutionException, IOException, InterruptedException {
    start(RawFormat.V1);
    var records = named("1_2_write.sst", file("write", version("c", 20), put(15, null)));
    var value = "v".repeat(600_000);
    var values = named("1_2_default.sst", file("default", version("c", 15), raw(value)));
    var ingest = download(APIVersion.V1, records);
    var limit = SetDownloadSpeedLimitRequest.newBuilder().setSpeedLimit(1);
    var _ = calls.setDownloadSpeedLimit(limit.build());
    var stub = ImportSSTGrpc.newFutureStub(store.channel);
    var slow = stub.download(values.build());
    var scratch = store.dataDir.resolve("import").resolve("1.sst");
    await().atMost(Duration.ofMinutes(1)).until(() -> scratch.toFile().length() > 0);

    var ingested = stub.multiIngest(ingest);
    await().during(Duration.ofMillis(200)).until(() -> !ingested.isDone());
    var _ = calls.setDownloadSpeedLimit(limit.setSpeedLimit(0).build());

    assertThat(slow.get().hasRange()).isTrue();
    assertThat(ingested.get()).hasToString("");
    assertThat(scan(20)).containsExactly("c=" + value);
  }

  private DownloadRequest.Builder named(String name, DownloadRequest.Builder request)
      throws IOException {
    Files.move(directory.resolve(request.getName()), directory.resolve(name));
    return request.setName(name).setStorageCacheId("restore");
  }

  @Test
  void aFileWithAPairThatIsTooLargeIsNotIngestedAtAll() {
    start(RawFormat.V1);
    byte[] tooLarge = new byte[Math.toIntExact(ScriptedKv.ENTRY_BYTES_MAX)];

    var error = restore(APIVersion.V1, file("default", raw("c"), raw("1"), raw("d"), tooLarge));

    assertThat(stored("c")).isNull();
    assertThat(error).contains("raft-entry-max-size");
  }

  @Test
  void everyWriteOfAFileFitsIntoALogEntry() {
    start(RawFormat.V1);
    store.kv.entryBytesMax = 1000;

    assertThat(
            restore(
                APIVersion.V1, file("default", raw("c"), new byte[900], raw("d"), new byte[900])))
        .isEmpty();
    assertThat(stored("d")).hasSize(900);
  }

  @Test
  void aVersionThatFitsOnlyIntoFilesIsIngestedAsFiles() {
    start(RawFormat.V1);
    store.kv.entryBytesMax = 1000;
    store.kv.ingestsFiles = true;
    var value = new byte[1000 - version("d", 1).length];

    assertThat(
            restore(
                APIVersion.V1,
                file("default", version("d", 1), value),
                file("write", version("c", 2), put(1, "short"), version("d", 2), put(1, null))))
        .isEmpty();
    assertThat(store.kv.stored(Key.of(version("d", 2)))).isEqualTo(value);
  }

  @Test
  void aFileWhoseLastPairIsBadIsNotIngestedAtAll() {
    start(RawFormat.V1);
    var large = raw("v".repeat(900_000));
    var values = file("default", version("c", 1), large, version("d", 1), large);
    Function<byte[][], String> withLast =
        last ->
            restore(
                APIVersion.V1,
                values,
                file(
                    "write",
                    version("c", 2),
                    put(1, null),
                    version("d", 2),
                    put(1, null),
                    last[0],
                    last[1]));
    long future = Timestamps.ofMillis(Duration.ofDays(1).toMillis());

    assertThat(withLast.apply(new byte[][] {version("e", 2), raw("?")})).contains("write record");
    assertThat(withLast.apply(new byte[][] {version("z", 2), put(1, "")}))
        .contains("not in region");
    assertThat(withLast.apply(new byte[][] {version("e".repeat(9000), 2), put(1, "")}))
        .contains("max key size exceeded");
    assertThat(withLast.apply(new byte[][] {version("e", future), put(1, "")}))
        .contains("ahead of PD", "reset-ts");
    assertThat(scan(1000)).isEmpty();

    assertThat(withLast.apply(new byte[][] {version("e", 2), put(1, "")})).isEmpty();
    assertThat(scan(1000)).hasSize(3);
  }

  @Test
  void aBadFileOrRequestFailsItsDownload() throws IOException {
    start(RawFormat.V1);
    var good =
        file("default", raw("c"), raw("v".repeat(70_000)), raw("d"), raw("v".repeat(70_000)));
    byte[] bytes = Files.readAllBytes(directory.resolve(good.getName()));
    var cut = Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
    bytes[139_000] ^= 1;
    var altered = Files.write(directory.resolve("altered"), bytes);

    assertThat(downloadError(between(request(altered, "default"), "c", "c")))
        .contains("cannot restore altered", "checksum mismatch");
    assertThat(downloadError(request(cut, "default"))).contains("truncated");
    assertThat(downloadError(good.clone().setName("cut"))).contains("but the backup records");
    assertThat(downloadError(good.clone().setName("absent"))).contains("is missing");
    assertThat(downloadError(good.clone().setName("../" + good.getName()))).contains("invalid");
    assertThat(downloadError(good.clone().setRequestTypeValue(9))).contains("request_type 9");
    assertThat(downloadError(request(cut, "raft"))).contains("cf_name");
    var elsewhere = good.clone();
    elsewhere.getStorageBackendBuilder().getGcsBuilder().setBucket("bucket");
    assertThat(downloadError(elsewhere)).contains("Google Cloud Storage", "not supported");
    store.hasRoom = false;
    assertThat(downloadError(good)).contains("reserve-space");
    store.hasRoom = true;
    try (var left = Files.list(store.dataDir.resolve("import"))) {
      assertThat(left).isEmpty();
    }

    var otherPrefix = good.clone();
    otherPrefix.getRewriteRuleBuilder().setOldKeyPrefix(wire("c")).setNewKeyPrefix(wire("e"));
    assertThat(downloadError(otherPrefix)).contains("bound", "lacks the rewrite rule's prefix");
    assertThat(downloadError(between(otherPrefix, "e", ""))).contains("the key", "lacks");
    assertThat(downloadError(good)).isEmpty();
    assertThat(downloadError(good)).isEmpty();
    assertThat(downloadError(between(good, "d", ""))).contains("uuid is already used");
    assertThatThrownBy(() -> calls.batchDownload(good.build()))
        .hasMessageContainingAll("UNIMPLEMENTED", "log backups");
  }

  @Test
  void anEncryptedFileNeedsItsKey() throws IOException {
    start(RawFormat.V1);
    var request = file("default", raw("c"), raw("secret"));
    var key = request.getCipherInfoBuilder().setCipherType(EncryptionMethod.AES128_CTR);
    var cipher = BrCipher.of(key.setCipherKey(wire("0123456789abcdef")).build());
    var iv = cipher.newIv();
    var path = directory.resolve(request.getName());
    Files.write(path, cipher.apply(iv, Files.readAllBytes(path)));
    request.setStorageCacheId("restore").getSstBuilder().setCipherIv(iv);

    assertThat(restore(APIVersion.V1, request)).isEmpty();

    assertThat(stored("c")).isEqualTo(raw("secret"));
    key.setCipherKey(wire("fedcba9876543210"));
    assertThat(downloadError(request)).contains("another key").doesNotContain("fedcba");
    assertThat(downloadError(request.clearCipherInfo())).contains("another key");
  }

  /// Without disk space, opening one copy deletes the others.
  private void evictOthers(DownloadRequest.Builder kept) {
    assertThat(downloadError(kept)).isEmpty();
    store.hasRoom = false;
    assertThat(downloadError(kept)).isEmpty();
    store.hasRoom = true;
  }

  @Test
  void aRestoreFetchesAFileOnceUnlessItsCopyIsEvicted() throws IOException {
    start(RawFormat.V1);
    var request = file("default", raw("c"), raw("1"), raw("d"), raw("2")).setStorageCacheId("id");
    var path = directory.resolve(request.getName());
    var first = download(APIVersion.V1, between(request, "b", "c"));
    var moved = Files.move(path, directory.resolve("moved"));
    var second = download(APIVersion.V1, between(withNewUuid(request), "d", "e"));
    assertThat(calls.multiIngest(first)).hasToString("");
    assertThat(stored("d")).isNull();

    var other = file("default", raw("c"), raw("3"), raw("d"), raw("4"));
    evictOthers(other);
    Files.copy(directory.resolve(other.getName()), path);
    assertThat(calls.multiIngest(second).getError().getMessage()).contains("has changed");

    evictOthers(other);
    Files.move(moved, path, StandardCopyOption.REPLACE_EXISTING);
    assertThat(calls.multiIngest(second)).hasToString("");
    assertThat(stored("d")).isEqualTo(raw("2"));
  }

  @Test
  void aRawKeyAtTheEndOfTheRegionIsLeftToTheNextOne() {
    start(RawFormat.V1);
    var request = file("default", raw("a"), raw("1"), raw("b"), raw("2"), raw("y"), raw("3"));

    assertThat(restore(APIVersion.V1, between(request, "b", "y"))).isEmpty();

    assertThat(stored("b")).isEqualTo(raw("2"));
    request.getSstBuilder().setEndKeyExclusive(true);
    var range = calls.download(withNewUuid(request).build()).getRange();
    assertThat(range.getEnd()).isEqualTo(wire("b"));
    assertThat(restore(APIVersion.V1TTL, request)).contains("API version does not match");
    assertThat(restore(APIVersion.V2, request)).contains("only TiDB's keys");
  }

  @Test
  void aStoreWithTtlTakesAV1FileOnlyIfItsValuesHaveExpiries() {
    start(RawFormat.V1TTL);
    byte[] expiring = RawFormat.V1TTL.encode(raw("1"), 1_900_000_000);
    for (var plain : List.of("short", "a value of text", "\0\0\0\0\0\0\0\5")) {
      assertThat(restore(APIVersion.V1, file("default", raw("c"), expiring, raw("d"), raw(plain))))
          .contains("does not end with an expiry time");
    }
    assertThat(stored("c")).isNull();

    assertThat(restore(APIVersion.V1, file("default", raw("c"), expiring))).isEmpty();
    byte[] distant = RawFormat.V1TTL.encode(raw("1"), -1);
    assertThat(restore(APIVersion.V1TTL, file("default", raw("d"), distant))).isEmpty();

    assertThat(stored("c")).isEqualTo(expiring);
    assertThat(stored("d")).isEqualTo(distant);
  }

  @Test
  void theNewestVersionOfARawKeyOfApiV2Decides() {
    start(RawFormat.V2);
    var kept = "r\0\0\1a";
    var deleted = "r\0\0\1b";
    assertThat(restore(APIVersion.V2, file("default", version(deleted, 1), raw("0\0")))).isEmpty();
    var request =
        file(
            "default",
            version(kept, 9),
            raw("new\0"),
            version(kept, 8),
            raw("old\0"),
            version(deleted, 9),
            raw("\2"),
            version(deleted, 8),
            raw("old\0"));
    assertThat(restore(APIVersion.V1, request)).contains("only TiDB's keys");

    assertThat(restore(APIVersion.V2, request)).isEmpty();

    assertThat(store.kv.stored(StoredKeys.of(raw(kept)))).isEqualTo(raw("new\0"));
    assertThat(store.kv.stored(StoredKeys.of(raw(deleted)))).isNull();
    assertThat(restore(APIVersion.V2, file("default", version(kept, 9), raw("text"))))
        .contains("not valid in raw format V2");
    assertThat(restore(APIVersion.V2, file("write", version("x\0\0", 9), put(8, ""))))
        .contains("not valid in API V2");
    assertThat(restore(APIVersion.V2, file("write", version("x\0\0\1", 9), put(8, "")))).isEmpty();
    assertThat(restore(APIVersion.V1, file("write", version("t1", 9), put(8, "")))).isEmpty();
  }

  @Test
  void anIngestWaitsWhileTheStoreIsBusy() {
    start(RawFormat.V1);
    var ingest = download(APIVersion.V1, file("default", raw("c"), raw("1")));
    assertThat(store.admission.tryAcquire(GrpcTestServer.IN_FLIGHT_BYTES_MAX)).isTrue();

    var response = ImportSSTGrpc.newFutureStub(store.channel).multiIngest(ingest);
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> store.kv.lastContext() != null);
    store.admission.release(GrpcTestServer.IN_FLIGHT_BYTES_MAX);

    assertThat(response).succeedsWithin(Duration.ofMinutes(1)).hasToString("");
    assertThat(stored("c")).isEqualTo(raw("1"));
  }

  @Test
  void aDownloadThatIsCancelledAtItsSpeedLimitLeavesNoFile() {
    start(RawFormat.V1);
    var request = file("default", raw("c"), new byte[600_000]);
    var limit = SetDownloadSpeedLimitRequest.newBuilder().setSpeedLimit(1);
    var _ = calls.setDownloadSpeedLimit(limit.build());
    var scratch = store.dataDir.resolve("import").resolve("0.sst");

    var response = ImportSSTGrpc.newFutureStub(store.channel).download(request.build());
    await().atMost(Duration.ofMinutes(1)).until(() -> scratch.toFile().length() > 0);
    assertThat(response.cancel(true)).isTrue();

    await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(scratch));
    var _ = calls.setDownloadSpeedLimit(limit.setSpeedLimit(0).build());
    assertThat(downloadError(request)).isEmpty();
  }

  /// The directory has two raw backups of TiKV 5.3, `sst` and `sst_ttl`, which BR has labelled V1.
  @ParameterizedTest
  @CsvSource({"V1, sst, sst_ttl", "V1TTL, sst_ttl, sst"})
  @Tag("soak")
  @EnabledIfSystemProperty(named = BACKUPS_PROPERTY, matches = ".+")
  void realBackupsRestoreOnlyInTheirOwnFormat(RawFormat format, String own, String other)
      throws IOException {
    start(format);
    store.clock.shiftWallClock(Duration.ofDays(-760));

    assertThat(restore(APIVersion.V1, realFiles(other))).contains("API version does not match");
    assertThat(restore(APIVersion.V1, realFiles(own))).isEmpty();

    var scan =
        RawScanRequest.newBuilder().setContext(CONTEXT).setStartKey(wire("b")).setLimit(2000);
    assertThat(store.client().rawScan(scan.build()).getKvsList()).hasSize(1000);
  }

  private DownloadRequest.Builder[] realFiles(String backup) throws IOException {
    try (var files = Files.list(Path.of(System.getProperty(BACKUPS_PROPERTY), backup))) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .map(file -> request(file, "default"))
          .toArray(DownloadRequest.Builder[]::new);
    }
  }
}
