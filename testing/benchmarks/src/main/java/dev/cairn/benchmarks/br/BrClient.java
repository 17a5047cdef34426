package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import kvproto.backup.BackupMeta;
import kvproto.backup.BackupRequest;
import kvproto.backup.CompressionType;
import kvproto.backup.RawRange;
import kvproto.import_sstpb.RewriteRule;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.KeyRange;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;
import kvproto.pdpb.UpdateServiceGCSafePointResponse;

/// BR's commands. They block, and throw [BrException] where BR would stop. For one thread.
///
/// A table is a key prefix, which no key continues with the byte 0xff. With API V2, all keys
/// include their keyspace's prefix. A backup returns its `backupmeta` for [BrStorage#writeMeta].
public final class BrClient implements AutoCloseable {
  private static final int BACKUP_CONCURRENCY = 4;

  private final BrConnection connection;
  private long rateLimit;

  /// `pd` has comma-separated addresses. `timeout` bounds each call, and the rounds of a backup.
  public BrClient(String pd, Tls tls, APIVersion apiVersion, Duration timeout) {
    this.connection = new BrConnection(List.of(pd.split(",", -1)), tls, apiVersion, timeout);
  }

  public void setListener(BrListener listener) {
    connection.setListener(listener);
  }

  /// BR's `--ratelimit`, in bytes per second and store; 0 for none.
  public void setRateLimit(long bytesPerSecond) {
    rateLimit = bytesPerSecond;
  }

  /// A rule for [#restoreTables].
  public static RewriteRule rule(ByteString oldPrefix, ByteString newPrefix) {
    return RewriteRule.newBuilder().setOldKeyPrefix(oldPrefix).setNewKeyPrefix(newPrefix).build();
  }

  /// A new timestamp.
  public long timestamp() {
    return connection.pd(PdClient::timestamp);
  }

  /// `br backup full`. It is incremental unless `lastBackupTs` is 0.
  public BackupMeta backUpTables(BrStorage storage, List<ByteString> tables, long lastBackupTs) {
    var request = request(storage).setStartVersion(lastBackupTs).setEndVersion(timestamp());
    request.getContextBuilder().setRequestSource(BrConnection.REQUEST_SOURCE);
    var service = "br-" + UUID.randomUUID();
    long oldestTs = lastBackupTs == 0 ? request.getEndVersion() : lastBackupTs;
    setSafePoint(service, oldestTs, BrConnection.HOLD);
    try {
      var ranges = tables.stream().sorted(Bounds.ORDER).map(Bounds::table).toList();
      return backUp(request, ranges).build();
    } finally {
      setSafePoint(service, oldestTs, Duration.ZERO);
    }
  }

  /// `br backup txn`, which covers all keys.
  public BackupMeta backUpTxn(BrStorage storage) {
    var request = request(storage).setEndVersion(timestamp());
    return backUp(request, List.of(KeyRange.getDefaultInstance())).setIsTxnKv(true).build();
  }

  /// `br backup raw` of the default column family.
  public BackupMeta backUpRaw(BrStorage storage, ByteString start, ByteString end) {
    var range = RawRange.newBuilder().setStartKey(start).setEndKey(end).setCf("default");
    var request =
        request(storage)
            .setIsRawKv(true)
            .setCf(range.getCf())
            .setDstApiVersion(connection.apiVersion());
    return backUp(request, List.of(Bounds.range(start, end))).addRawRanges(range).build();
  }

  private BackupRequest.Builder request(BrStorage storage) {
    return BackupRequest.newBuilder()
        .setClusterId(connection.pd(PdClient::clusterId))
        .setStorageBackend(storage.backend())
        .setCipherInfo(storage.cipher())
        .setCompressionType(CompressionType.ZSTD)
        .setConcurrency(BACKUP_CONCURRENCY)
        .setRateLimit(rateLimit);
  }

  private BackupMeta.Builder backUp(BackupRequest.Builder request, List<KeyRange> ranges) {
    var meta =
        BackupMeta.newBuilder()
            .setClusterId(request.getClusterId())
            .setClusterVersion(connection.getFromPd("config/cluster-version") + "\n")
            .setBrVersion("BR\nRelease Version: v8.5.0")
            .setStartVersion(request.getStartVersion())
            .setEndVersion(request.getEndVersion())
            .setIsRawKv(request.getIsRawKv())
            .setDdls(ByteString.copyFromUtf8("[]"));
    for (var response : new BackupLoop(connection, request, ranges).run()) {
      meta.addAllFiles(response.getFilesList()).setApiVersion(response.getApiVersion());
    }
    return meta;
  }

  private void setSafePoint(String service, long ts, Duration ttl) {
    var request =
        UpdateServiceGCSafePointRequest.newBuilder()
            .setServiceId(ByteString.copyFromUtf8(service))
            .setSafePoint(ts - 1)
            .setTTL(ttl.toSeconds());
    var response =
        connection.pd(pd ->
            pd.call(
                new PdCall<>(
                    PDGrpc.getUpdateServiceGCSafePointMethod(),
                    header -> request.setHeader(header).build(),
                    UpdateServiceGCSafePointResponse::getHeader)));
    if (ttl.isPositive() && response.getMinSafePoint() >= ts) {
      throw new BrException("GC has passed the timestamp " + ts);
    }
  }

  /// `br restore full` of the tables that have a rule.
  public void restoreTables(BrStorage storage, BackupMeta meta, List<RewriteRule> rules) {
    var ts = Map.of("tso", Long.toString(meta.getEndVersion()), "force-use-larger", true);
    connection.postToPd("admin/reset-ts", ts, Set.of(200, 403));
    var mode = new RestoreMode.Tables(rules);
    var files =
        meta.getFilesList().stream()
            .filter(file -> mode.rule(file.getStartKey()).isPresent())
            .toList();
    new RestoreRun(connection, storage, mode, rateLimit).run(files, meta.getApiVersion());
  }

  /// `br restore raw` or `br restore txn`, whichever the backup is for.
  public void restore(BrStorage storage, BackupMeta meta) {
    var mode =
        meta.getIsRawKv()
            ? new RestoreMode.Raw(meta.getRawRanges(0), meta.getApiVersion())
            : new RestoreMode.Txn();
    new RestoreRun(connection, storage, mode, rateLimit)
        .run(meta.getFilesList(), meta.getApiVersion());
  }

  /// The checksum of a table as of `ts`, as if its keys began with `oldPrefix`.
  public BrChecksum checksum(ByteString table, ByteString oldPrefix, long ts) {
    return new TableChecksum(connection, table, oldPrefix, ts).compute();
  }

  /// BR's `--checksum`: throws unless the restored table has the checksum of its files.
  public void verify(BackupMeta meta, RewriteRule rule) {
    var expected = BrChecksum.ofFiles(meta, rule.getOldKeyPrefix());
    var restored = checksum(rule.getNewKeyPrefix(), rule.getOldKeyPrefix(), timestamp());
    if (!restored.equals(expected)) {
      throw new BrException("the backup has " + expected + ", but the table has " + restored);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
