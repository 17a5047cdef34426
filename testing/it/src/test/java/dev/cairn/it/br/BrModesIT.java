package dev.cairn.it.br;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.S3Server;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kvproto.backup.S3;
import kvproto.backup.StorageBackend;
import kvproto.import_sstpb.RewriteRule;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// BR's other commands and storages, each between clusters of its own.
@Tag("soak")
final class BrModesIT {
  private static final int MIB = 1 << 20;

  private final Table table = new Table(100);
  private final RewriteRule rule = BrClient.rule(table.prefix(), Table.prefix(200));

  @TempDir private Path directory;

  @Test
  void aRateLimitSlowsTheBackupToS3AndTheRestoreFromIt() throws IOException {
    try (var s3 = S3Server.start(directory);
        var cluster = BrFixture.start(1)) {
      table.write(cluster.client, 0, 100).writeLarge(cluster.client, 100, 2 * MIB);
      table.writeLarge(cluster.client, 101, 2 * MIB);
      var bucket =
          S3.newBuilder()
              .setEndpoint(s3.url("").replaceFirst(".*endpoint=([^&]+).*", "$1"))
              .setRegion("us-east-1")
              .setBucket(S3Server.BUCKET)
              .setPrefix("br/full backup")
              .setAccessKey(S3Server.ACCESS_KEY)
              .setSecretAccessKey(S3Server.SECRET_KEY)
              .setForcePathStyle(true);
      var storage =
          BrStorage.of(StorageBackend.newBuilder().setS3(bucket).build()).withKey(BrFixture.KEY);
      cluster.br.setRateLimit(MIB / 2);

      long start = System.nanoTime();
      var meta = cluster.br.backUpTables(storage, List.of(table.prefix()), 0);
      long backedUp = System.nanoTime();
      cluster.br.restoreTables(storage, meta, List.of(rule));
      long restored = System.nanoTime();

      // 4 MiB take 8 s, less a burst.
      assertThat(Duration.ofNanos(backedUp - start)).isGreaterThan(Duration.ofSeconds(3));
      assertThat(Duration.ofNanos(restored - backedUp)).isGreaterThan(Duration.ofSeconds(5));
      cluster.br.verify(meta, rule);
      table.assertStoredAs(cluster.client, rule.getNewKeyPrefix());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"V1", "V1TTL", "V2"})
  void aRawRangeIsRestoredIntoAnotherCluster(APIVersion api) throws IOException {
    var keyspace = ByteString.fromHex(api == APIVersion.V2 ? "72000001" : "");
    UnaryOperator<ByteString> stored = api == APIVersion.V2 ? BrFixture::encoded : key -> key;
    var pairs = new HashMap<String, String>();
    IntStream.range(100, 400).forEach(i -> pairs.put("k" + i, "v".repeat(i)));
    var storage = BrStorage.local(directory);
    try (var source = BrFixture.start(1, api);
        var client = rawClient(source, api)) {
      client.raw().batchPut(pairs);
      client.raw().batchPut(Map.of("j", "before the range", "l", "after it", "k0", "deleted"));
      client.raw().delete("k0");
      if (api != APIVersion.V1) {
        client.raw().put("k100", pairs.get("k100"), Duration.ofDays(2));
      }
      source.splitAtStored(stored.apply(keyspace.concat(copyFromUtf8("k200"))));
      storage.writeMeta(
          source.br.backUpRaw(
              storage, keyspace.concat(copyFromUtf8("k")), keyspace.concat(copyFromUtf8("l"))));
    }
    var meta = storage.readMeta();
    assertThat(meta.getApiVersion()).isEqualTo(api);
    assertThat(BrChecksum.ofFiles(meta, keyspace))
        .isEqualTo(
            pairs.entrySet().stream()
                .map(pair ->
                    BrChecksum.of(
                        keyspace.concat(copyFromUtf8(pair.getKey())).toByteArray(),
                        pair.getValue().getBytes(UTF_8)))
                .reduce(BrChecksum.EMPTY, BrChecksum::plus));

    try (var target = BrFixture.start(3, api);
        var client = rawClient(target, api)) {
      // A key of the backup, which the range of a download then includes as its end.
      target.splitAtStored(stored.apply(keyspace.concat(copyFromUtf8("k300"))));
      target.br.restore(storage, meta);
      assertRawPairs(client, api, pairs);
    }
    try (var target = BrFixture.start(1, api);
        var client = rawClient(target, api)) {
      target.cairn("restore", "full", "--storage=" + directory);
      assertRawPairs(client, api, pairs);
    }
  }

  private static CairnClient rawClient(BrFixture cluster, APIVersion api) {
    var builder = cluster.servers.cairnClient();
    if (api == APIVersion.V2) {
      cluster.cairn("ctl", "keyspace", "create", "one");
      builder.apiVersion(ApiVersion.V2).keyspace("one");
    }
    return builder.connect();
  }

  private static void assertRawPairs(
      CairnClient client, APIVersion api, Map<String, String> pairs) {
    assertThat(
            client.raw().scan(Range.all()).stream()
                .collect(Collectors.toMap(KeyValue::keyString, KeyValue::valueString)))
        .isEqualTo(pairs);
    if (api != APIVersion.V1) {
      assertThat(client.raw().ttl("k100").orElseThrow())
          .isBetween(Duration.ofDays(1), Duration.ofDays(2));
    }
  }

  @Test
  void aTransactionalBackupWithValuesOfSeveralMibIsRestoredIntoAnotherCluster() throws IOException {
    var storage = BrStorage.local(directory);
    try (var source = BrFixture.start(1)) {
      table.write(source.client, 0, 600);
      for (int row = 100; row <= 400; row += 100) {
        table.writeLarge(source.client, row, 5 * MIB);
      }
      source.split(Table.recordKey(table.prefix(), 250));
      storage.writeMeta(source.br.backUpTxn(storage));
    }
    var meta = storage.readMeta();
    assertThat(BrChecksum.ofFiles(meta, ByteString.EMPTY)).isEqualTo(table.checksum());
    try (var target = BrFixture.start(3)) {
      target.split(Table.recordKey(table.prefix(), 300));
      target.br.restore(storage, meta);
      table.assertStoredAs(target.client, table.prefix());
    }
    try (var target = BrFixture.start(1)) {
      target.cairn("restore", "full", "--storage=" + directory);
      table.assertStoredAs(target.client, table.prefix());
    }
  }

  /// The restored versions are older than the full backup, which lacks them.
  @Test
  void aPointInTimeRestoreHasTheTablesThatBrRestoredDuringTheLogBackup() {
    var full = directory.resolve("full").toString();
    var log = directory.resolve("log").toString();
    var small = new Table(101);
    var smallRule = BrClient.rule(small.prefix(), Table.prefix(201));
    long ts;
    try (var source = BrFixture.start(3)) {
      table.write(source.client, 0, 600).writeLarge(source.client, 600, 3 * MIB);
      small.write(source.client, 0, 10);
      var storage = BrStorage.local(directory.resolve("br"));
      var meta = source.br.backUpTables(storage, List.of(table.prefix(), small.prefix()), 0);
      source.cairn("log", "start", "--storage", log);
      source.cairn("backup", "full", "--storage", full);
      source.br.restoreTables(storage, meta, List.of(rule, smallRule));
      ts = source.br.timestamp();
      source.cairn("log", "flush", "--timeout=" + RealCluster.DEADLINE.toSeconds() + "s");
    }
    try (var target = BrFixture.start(1)) {
      target.cairn("restore", "point", "--full", full, "--log", log, "--to", Long.toString(ts));
      table.assertStoredAs(target.client, rule.getNewKeyPrefix());
      small.assertStoredAs(target.client, smallRule.getNewKeyPrefix());
    }
  }
}
