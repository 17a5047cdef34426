package dev.cairn.server.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.backup.log.LogReport;
import dev.cairn.backup.log.LogTask;
import dev.cairn.backup.log.LogTaskGateway;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import dev.cairn.rpc.placement.StoreToken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.GetDefinitionsResponse;
import kvproto.cairnpb.LogRangeCheckpoint;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.LogTaskInfo;

/// Connects a store's log backup to PD. Thread-safe.
public final class PdLogTaskGateway implements LogTaskGateway {
  private static final PdRetries RETRIES =
      PdRetries.forJob(Duration.ofSeconds(15), Duration.ofSeconds(3));

  private final PdClient pd;
  private final StoreToken token;
  private final StoreClaims claims;
  private volatile Set<Long> damagedTxns = Set.of();

  /// The caller owns `pd`. PD gives a task's credentials only in return for `token`.
  public PdLogTaskGateway(PdClient pd, StoreToken token, StoreClaims claims) {
    this.pd = pd;
    this.token = token;
    this.claims = claims;
  }

  @Override
  public CompletableFuture<Optional<LogTask>> heartbeat(LogReport report) {
    return pd.logTask()
        .heartbeat(token.addTo(encode(report)))
        .thenApply(task -> {
          task.ifPresent(info -> damagedTxns = Set.copyOf(info.getDamagedTxnsList()));
          // A log that has ended will never flush, so no range deletion must wait for it.
          return task.filter(info -> !info.getEnded()).map(PdLogTaskGateway::decode);
        });
  }

  @Override
  public Set<Long> damagedTxns() {
    return damagedTxns;
  }

  @Override
  public CompletableFuture<Long> timestamp() {
    return pd.timestamp();
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> breaksAfter(long timestamp) {
    return new BreakClient(pd).after(timestamp);
  }

  @Override
  public CompletableFuture<Optional<GetDefinitionsResponse>> definitions(ByteString knownDigest) {
    return new DefinitionsClient(pd, RETRIES).get(knownDigest).thenApply(Optional::of);
  }

  @Override
  public void claim(ExternalStorage log, long taskStartTs) {
    claims.claimLog(log, taskStartTs);
  }

  /// The request for a report, without a header.
  public static LogTaskHeartbeatRequest encode(LogReport report) {
    var request =
        LogTaskHeartbeatRequest.newBuilder()
            .setStoreId(report.store())
            .setTaskStartTs(report.taskStartTs())
            .setError(report.error())
            .setFatal(report.fatal())
            .setWriting(report.writing())
            .setBlocker(report.blocker())
            .setHasRawData(report.raw().hasRawData());
    if (report.raw().hasGap()) {
      request.getRawGapBuilder().setFromTs(report.raw().fromTs()).setToTs(report.raw().toTs());
    }
    for (var checkpoint : report.checkpoints()) {
      request.addCheckpoints(
          LogRangeCheckpoint.newBuilder()
              .setStartKey(ByteString.copyFrom(checkpoint.range().start().bytes()))
              .setEndKey(ByteString.copyFrom(checkpoint.range().end().bytes()))
              .setTs(checkpoint.ts()));
    }
    return request.build();
  }

  /// The task of a heartbeat response.
  public static LogTask decode(LogTaskInfo task) {
    return new LogTask(
        task.getName(),
        new StorageConfig(task.getStorageUrl(), task.getKeyFile()),
        task.getStartTs(),
        task.getCheckpoint(),
        task.getPaused(),
        Duration.ofMillis(task.getFlushIntervalMs()));
  }
}
