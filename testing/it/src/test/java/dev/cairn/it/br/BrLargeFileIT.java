package dev.cairn.it.br;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import kvproto.backup.BackupMeta;
import kvproto.backup.File;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// A file as large as TiKV writes them, on stores whose heap is half its size.
@Tag("soak")
final class BrLargeFileIT {
  private static final int ROWS = 40_000;
  private static final int VALUE_BYTES = 8192;
  private static final long START_TS = 100;
  private static final long COMMIT_TS = 101;
  private static final ByteString TABLE = Table.prefix(100);

  @TempDir private Path directory;

  @Test
  void aFileLargerThanTheHeapIsRestored() throws IOException, RocksDBException {
    var meta = writeBackup();
    assertThat(meta.getFiles(0).getSize()).isGreaterThan(300L << 20);
    try (var servers =
            RealCluster.withStores(3).stableLeaders().inProcess(RealCluster::pds).build();
        var br = startWithSmallHeaps(servers)) {
      var rule = BrClient.rule(TABLE, Table.prefix(200));
      br.restoreTables(BrStorage.local(directory), meta, List.of(rule));
      br.verify(meta, rule);
      for (var store : servers.stores()) {
        assertThat(store.process().isAlive()).isTrue();
        assertThat(store.process().output()).doesNotContain("OutOfMemoryError");
      }
    }
  }

  private static BrClient startWithSmallHeaps(RealCluster servers) {
    servers.stores().forEach(store -> store.process().useJvmOptions(List.of("-Xmx160m")));
    servers.start();
    return new BrClient(servers.pdAddresses(), Tls.NONE, APIVersion.V1, RealCluster.DEADLINE);
  }

  /// Cairn cuts its files at a smaller size, so RocksDB writes these.
  private BackupMeta writeBackup() throws IOException, RocksDBException {
    RocksDB.loadLibrary();
    var random = new SplittableRandom(1);
    var value = new byte[VALUE_BYTES];
    var checksum = BrChecksum.EMPTY;
    try (var env = new EnvOptions();
        var options = new Options();
        var values = new SstFileWriter(env, options);
        var records = new SstFileWriter(env, options)) {
      values.open(directory.resolve("default.sst").toString());
      records.open(directory.resolve("write.sst").toString());
      for (int row = 0; row < ROWS; row++) {
        var key = Table.recordKey(TABLE, row);
        random.nextBytes(value);
        values.put(fileKey(key, START_TS), value);
        records.put(fileKey(key, COMMIT_TS), new byte[] {'P', (byte) START_TS});
        checksum = checksum.plus(BrChecksum.of(key.toByteArray(), value));
      }
      values.finish();
      records.finish();
    }
    return BackupMeta.newBuilder()
        .setEndVersion(COMMIT_TS)
        .addFiles(file("default", checksum))
        .addFiles(file("write", BrChecksum.EMPTY))
        .build();
  }

  private static byte[] fileKey(ByteString key, long ts) {
    var inverted = ByteString.fromHex("%016x".formatted(~ts));
    return copyFromUtf8("z").concat(BrFixture.encoded(key)).concat(inverted).toByteArray();
  }

  private File file(String columnFamily, BrChecksum checksum) throws IOException {
    var name = columnFamily + ".sst";
    return File.newBuilder()
        .setName(name)
        .setCf(columnFamily)
        .setSize(Files.size(directory.resolve(name)))
        .setStartKey(Table.recordKey(TABLE, 0))
        .setEndKey(Table.recordKey(TABLE, ROWS))
        .setCrc64Xor(checksum.crc64xor())
        .setTotalKvs(checksum.pairs())
        .setTotalBytes(checksum.bytes())
        .build();
  }
}
