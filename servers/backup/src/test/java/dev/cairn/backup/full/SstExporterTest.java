package dev.cairn.backup.full;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.br.BrKeys;
import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.rocks.BackupSstReader;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import kvproto.backup.CipherInfo;
import kvproto.backup.File;
import kvproto.encryptionpb.EncryptionMethod;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SstExporterTest {
  private static final long BACKUP_TS = 100;
  private static final String LONG_VALUE = "v".repeat(300);

  @TempDir private Path dir;
  private final Env env = SystemEnv.create();
  @AutoClose private final Engine engine = new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL);
  private final ManualLoop loop = new ManualLoop();
  private final Throttle throttle = new Throttle(0, loop.clock(), loop, _ -> {});
  private KeyRange range = KeyRange.ALL;
  private long rangeBytes = Long.MAX_VALUE;
  private long safePoint;
  private List<HistoryBreak> breaks = List.of();
  private Compression compression = Compression.ZSTD;
  private BrCipher cipher = BrCipher.PLAINTEXT;

  @Test
  void eachLiveKeyIsWrittenOnceWithItsOriginalTimestamps() {
    commit("a", "old", 10, 11);
    commit("a", "new", 20, 21);
    commit("a", "later", 99, 101);
    put(ColumnFamily.WRITE, version("a", 30), WriteRecord.rollback(30, true).encode());
    commit("b", LONG_VALUE, 40, 41);
    commit("c", "gone", 10, 11);
    commit("c", null, 50, 51);
    commit("d", "", 60, 61);
    put(ColumnFamily.DEFAULT, bytes("raw"), bytes("1"));
    put(ColumnFamily.WRITE, bytes("raw"), bytes("1"));

    var files = only(export(transactions(0))).files();

    assertThat(files).extracting(File::getCf).containsExactly("default", "write");
    assertThat(versions(files.get(0))).containsExactly("b@40 " + LONG_VALUE);
    assertThat(versions(files.get(1)))
        .containsExactly("a@21 PUT 20 new", "b@41 PUT 40", "d@61 PUT 60 ");
    assertTotals(files.get(0), "b" + LONG_VALUE);
    assertTotals(files.get(1), "anew", "d");
    assertThat(files.get(0).getName()).matches("7/2_5_[0-9a-f]{64}_\\d+_default.sst");
    assertThat(files.get(1).getName())
        .isEqualTo(files.get(0).getName().replace("default", "write"));
    assertThat(files.get(1).getEndVersion()).isEqualTo(BACKUP_TS);
    assertThat(dir.resolve("scratch")).isEmptyDirectory();
  }

  @Test
  void aGcFenceIsNotCopied() {
    var fenced = WriteRecord.of(WriteRecord.Kind.PUT, 10, bytes("1")).withOverlappedRollback(200L);
    put(ColumnFamily.WRITE, version("a", 11), fenced.encode());

    var pair = read(only(export(transactions(0))).files().getFirst()).getFirst();

    assertThat(WriteRecord.decode(pair.getKey(), pair.getValue()).isValidAt(300)).isTrue();
  }

  @Test
  void anIncrementalBackupHasTheLaterChangesAndDeletions() {
    commit("a", "unchanged", 10, 50);
    commit("b", "1", 10, 11);
    commit("b", null, 60, 61);
    commit("c", "begun before", 49, 51);

    var file = only(export(transactions(50))).files().getFirst();

    assertThat(versions(file)).containsExactly("b@61 DELETE 60", "c@51 PUT 49 begun before");
    assertTotals(file, "b", "cbegun before");
    assertThat(file.getStartVersion()).isEqualTo(50);
  }

  @Test
  void aBackupIsRefusedIfGcHasPassedATimestampThatItNeeds() {
    safePoint = 51;
    assertThat(failure(transactions(50))).contains("take a full backup", "GC safe point");
    assertThat(only(export(transactions(51))).files()).isEmpty();
    safePoint = BACKUP_TS + 1;
    assertThat(failure(transactions(0))).contains("GC safe point");
  }

  @Test
  void anIncrementalBackupIsRefusedOnlyAtABreakThatHidesChanges() {
    range = new KeyRange(stored("a"), stored("m"));
    var elsewhere = new KeyRange(stored("m"), stored("z"));
    breaks =
        List.of(
            ended(HistoryBreak.Cause.RANGE_DELETION, elsewhere, 0),
            ended(HistoryBreak.Cause.IMPORT, range, 51));
    assertThat(export(transactions(50))).isInstanceOf(RangeOutcome.Exported.class);

    breaks = List.of(ended(HistoryBreak.Cause.IMPORT, range, 50));
    assertThat(failure(transactions(50))).contains("take a full backup", "IMPORT");
    breaks = List.of(ended(HistoryBreak.Cause.RANGE_DELETION, KeyRange.ALL, 0));
    assertThat(failure(transactions(50))).contains("RANGE_DELETION");
    assertThat(export(transactions(0))).isInstanceOf(RangeOutcome.Exported.class);

    breaks = List.of(HistoryBreak.open(1, HistoryBreak.Cause.RANGE_DELETION, range, 0));
    assertThat(export(transactions(50))).isInstanceOf(RangeOutcome.Unavailable.class);
    var withoutPd =
        new SstSpec.Transactions(50, _ -> CompletableFuture.failedFuture(new IOException()));
    assertThat(export(withoutPd)).isInstanceOf(RangeOutcome.Unavailable.class);
  }

  @Test
  void everyBlockingLockIsReportedBeforeAFileIsWritten() {
    commit("a", "1", 10, 11);
    Map.of("b", 90L, "c", 90L, "d", 101L)
        .forEach((key, startTs) ->
            put(
                ColumnFamily.LOCK,
                stored(key).bytes(),
                Lock.of(Lock.Kind.DELETE, Key.of("b"), startTs).build().encode()));

    assertThat(((RangeOutcome.Locked) export(transactions(0))).locks())
        .containsOnlyKeys(stored("b"), stored("c"));
    assertThat(dir.resolve("out")).doesNotExist();
  }

  @Test
  void filesAreCutIntoAdjacentRangesWithinBoundsThatMayBeRawKeys() {
    List.of("a", "b", "c", "d", "e").forEach(key -> commit(key, LONG_VALUE, 10, 11));
    range = new KeyRange(Key.of("aa"), Key.of("x"));
    rangeBytes = 400;

    var ranges = ((RangeOutcome.Exported) export(transactions(0))).ranges();

    assertThat(ranges).extracting(SstRange::keys).containsExactly(keys("aa", "d"), keys("d", "x"));
    var files = ranges.getLast().files();
    assertThat(versions(files.getLast())).containsExactly("d@11 PUT 10", "e@11 PUT 10");
    assertThat(files.getLast().getTotalKvs()).isZero();
    assertThat(files)
        .allMatch(file ->
            file.getStartKey().toStringUtf8().equals("d")
                && file.getEndKey().toStringUtf8().equals("x"));
  }

  @Test
  void aRegionThatCanHoldNoTransactionalKeyIsNotReportedAsUnbounded() {
    range = new KeyRange(Key.EMPTY, Key.of(new byte[] {0}));
    assertThat(export(transactions(0))).isEqualTo(new RangeOutcome.Exported(List.of()));
  }

  @Test
  void everyCompressionIsReadableAndTheDigestCoversTheEncryptedBytes() throws IOException {
    commit("a", "1", 10, 11);
    cipher =
        BrCipher.of(
            CipherInfo.newBuilder()
                .setCipherType(EncryptionMethod.AES128_CTR)
                .setCipherKey(ByteString.copyFrom(new byte[16]))
                .build());
    for (var each : List.of(Compression.ZSTD, Compression.LZ4, Compression.SNAPPY)) {
      compression = each;
      var file = only(export(transactions(0))).files().getFirst();

      byte[] stored = Files.readAllBytes(dir.resolve("out").resolve(file.getName()));
      assertThat(file.getSha256().toByteArray())
          .isEqualTo(Hashing.sha256().hashBytes(stored).asBytes());
      assertThat(file.getSize()).isEqualTo(stored.length);
      assertThat(file.getCipherIv().size()).isEqualTo(BrCipher.IV_BYTES);
      assertThat(versions(file)).containsExactly("a@11 PUT 10 1");
    }
  }

  @Test
  void aCancelledBackupLeavesNoLocalFile() {
    commit("a", LONG_VALUE, 10, 11);
    throttle.cancel();
    assertThatThrownBy(() -> export(transactions(0))).isInstanceOf(CancellationException.class);
    assertThat(dir.resolve("scratch")).isEmptyDirectory();
  }

  @Test
  void aRawBackupOfApiV1LeavesOutTransactionsOrRefusesThem() {
    commit("a", LONG_VALUE, 10, 11);
    put(ColumnFamily.DEFAULT, bytes("k"), bytes("1"));

    var file = only(export(raw(RawFormat.V1, RawFormat.V1))).files().getFirst();

    assertPair(file, bytes("zk"), bytes("1"));
    assertTotals(file, "k1");
    assertThatThrownBy(
            () -> export(new SstSpec.RawPairs(ColumnFamily.WRITE, RawFormat.V1, RawFormat.V1, 0)))
        .hasMessageContaining("br backup txn");
  }

  @Test
  void rawPairsKeepTheirExpiryAlsoWhenConvertedToApiV2() {
    put(ColumnFamily.DEFAULT, bytes("expired"), RawFormat.V1TTL.encode(bytes("0"), 1000));
    put(ColumnFamily.DEFAULT, bytes("k"), RawFormat.V1TTL.encode(bytes("1"), 1001));

    var file = only(export(raw(RawFormat.V1TTL, RawFormat.V1TTL))).files().getFirst();
    assertPair(file, bytes("zk"), RawFormat.V1TTL.encode(bytes("1"), 1001));
    assertTotals(file, "k1");

    var converted = only(export(raw(RawFormat.V1TTL, RawFormat.V2)));
    file = converted.files().getFirst();
    assertPair(file, BrKeys.fileKey(version("r\0\0\0k", 1)), RawFormat.V2.encode(bytes("1"), 1001));
    assertTotals(file, "r\0\0\0k1");
    assertThat(converted.keys()).isEqualTo(KeyRange.ALL);
    assertThat(List.of(file.getStartKey().toStringUtf8(), file.getEndKey().toStringUtf8()))
        .containsExactly("r\0\0\0", "r\0\0\1");
  }

  @Test
  void aRawKeyOfApiV2GetsATimestamp() {
    byte[] value = RawFormat.V2.encode(bytes("1"), RawFormat.NEVER);
    put(ColumnFamily.DEFAULT, stored("r001k").bytes(), value);
    range = new KeyRange(stored("r001"), stored("r002"));

    var exported = only(export(raw(RawFormat.V2, RawFormat.V2)));

    assertThat(exported.keys()).isEqualTo(keys("r001", "r002"));
    assertPair(exported.files().getFirst(), BrKeys.fileKey(version("r001k", 1)), value);
    assertTotals(exported.files().getFirst(), "r001k1");
  }

  @Test
  void aRegionGetsItsPartsOfManyRanges() {
    var spec =
        BackupSpec.of(List.of(keys("a", "b"), keys("c", "e"), keys("f", "g"), keys("h", "")), 1);
    assertThat(spec.partsIn(keys("b", "c"))).isEmpty();
    assertThat(spec.partsIn(keys("c", "d"))).containsExactly(keys("c", "d"));
    assertThat(spec.partsIn(keys("d", "i")))
        .containsExactly(keys("d", "e"), keys("f", "g"), keys("h", "i"));
    assertThat(spec.partsIn(keys("x", ""))).containsExactly(keys("x", ""));
    assertThat(spec.partsIn(KeyRange.ALL)).isEqualTo(spec.ranges());
  }

  private SstSpec.Content transactions(long afterTs) {
    return new SstSpec.Transactions(afterTs, _ -> CompletableFuture.completedFuture(breaks));
  }

  private static SstSpec.Content raw(RawFormat stored, RawFormat written) {
    return new SstSpec.RawPairs(ColumnFamily.DEFAULT, stored, written, 1000);
  }

  private static HistoryBreak ended(HistoryBreak.Cause cause, KeyRange keys, long commitTs) {
    return HistoryBreak.open(1, cause, keys, commitTs).endedAt(70, HistoryBreak.Ending.REPORTED);
  }

  private BrFiles files() {
    return new BrFiles(
        BrStorages.open(new StorageConfig(dir.resolve("out").toString(), ""), env),
        cipher,
        env.disk());
  }

  private RangeOutcome export(SstSpec.Content content) {
    var job =
        new SstExporter.Job(
            7,
            BackupSpec.of(List.of(range), BACKUP_TS),
            new SstSpec(content, compression, 0, cipher),
            new SstScratch(env, dir.resolve("scratch"), () -> rangeBytes),
            files());
    try (var snapshot =
        new RegionSnapshot(new View(), range, Position.ZERO, engine.snapshot(), new TreeMap<>())) {
      return new SstExporter(job, snapshot, throttle).write();
    }
  }

  private String failure(SstSpec.Content content) {
    return ((RangeOutcome.Failed) export(content)).message();
  }

  private static SstRange only(RangeOutcome outcome) {
    var ranges = ((RangeOutcome.Exported) outcome).ranges();
    assertThat(ranges).hasSize(1);
    return ranges.getFirst();
  }

  private List<Map.Entry<byte[], byte[]>> read(File file) {
    var local = dir.resolve("fetched.sst");
    files().fetch(file.getName(), file.getCipherIv(), local, BrFiles.Pacer.NONE);
    var pairs = new ArrayList<Map.Entry<byte[], byte[]>>();
    try (var reader = BackupSstReader.open(env.disk(), local)) {
      reader.verifyChecksums();
      for (boolean more = reader.seek(new byte[0]); more; more = reader.next()) {
        pairs.add(Map.entry(reader.key(), reader.value()));
      }
    }
    return pairs;
  }

  private List<String> versions(File file) {
    return read(file).stream()
        .map(pair -> {
          var key = text(BrKeys.clientKey(pair.getKey())) + "@" + BrKeys.timestamp(pair.getKey());
          if (file.getCf().equals("default")) {
            return key + " " + text(pair.getValue());
          }
          var write = WriteRecord.decode(pair.getKey(), pair.getValue());
          var value = write.shortValue() == null ? "" : " " + text(write.shortValue());
          return key + " " + write.kind() + " " + write.startTs() + value;
        })
        .toList();
  }

  private void assertPair(File file, byte[] key, byte[] value) {
    var pairs = read(file);
    assertThat(pairs).hasSize(1);
    assertThat(pairs.getFirst().getKey()).isEqualTo(key);
    assertThat(pairs.getFirst().getValue()).isEqualTo(value);
  }

  /// Each pair is given as its key followed by its value.
  private static void assertTotals(File file, String... pairs) {
    long checksum = 0;
    for (var pair : pairs) {
      var crc = new Crc64();
      crc.update(bytes(pair));
      checksum ^= crc.value();
    }
    assertThat(file.getCrc64Xor()).isEqualTo(checksum);
    assertThat(file.getTotalKvs()).isEqualTo(pairs.length);
    assertThat(file.getTotalBytes()).isEqualTo(String.join("", pairs).length());
  }

  /// A null value deletes the key.
  private void commit(String key, @Nullable String value, long startTs, long commitTs) {
    var kind = value == null ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
    boolean isLong = LONG_VALUE.equals(value);
    if (isLong) {
      put(ColumnFamily.DEFAULT, version(key, startTs), bytes(LONG_VALUE));
    }
    var write = WriteRecord.of(kind, startTs, value == null || isLong ? null : bytes(value));
    put(ColumnFamily.WRITE, version(key, commitTs), write.encode());
  }

  private void put(ColumnFamily family, byte[] key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(family, key, value);
      engine.write(batch);
    }
  }

  private static KeyRange keys(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  private static Key stored(String key) {
    return StoredKeys.of(bytes(key));
  }

  private static byte[] version(String key, long timestamp) {
    return StoredKeys.version(stored(key), timestamp);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  private final class View implements RegionView {
    @Override
    public Region region() {
      return new Region(2, KeyRange.ALL, new Epoch(1, 5), List.of());
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public Reads reads() {
      return engine;
    }

    @Override
    public Snapshot snapshot() {
      return engine.snapshot();
    }

    @Override
    public @Nullable RegionError confirm() {
      return null;
    }

    @Override
    public GcSafePoints gcSafePoints() {
      return new GcSafePoints(safePoint, Map.of());
    }
  }
}
