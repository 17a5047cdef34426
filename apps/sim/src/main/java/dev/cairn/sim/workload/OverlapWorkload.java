package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.time.Duration;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// Writes one key with single requests, to make two rare cases common: a prewrite that is repeated
/// and extended while feeds start, and a rollback at the previous commit ts. A step that fails
/// leaves its lock behind.
final class OverlapWorkload implements Workload {
  private static final ByteString KEY = SimTxnClient.bytes("a/overlap");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int TTL_MILLIS = 2_000;

  private final Client client;
  private final SimTxnCluster cluster;

  OverlapWorkload(Client client) {
    this.client = client;
    this.cluster = new SimTxnCluster(client, false);
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      cluster.pause(Duration.ofMillis(client.random().between(500, 4_000)));
      cluster
          .region(StoredKeys.of(KEY.toByteArray()))
          .ifPresent(led ->
              cluster
                  .timestamp()
                  .ifPresent(startTs -> write(SimTxnCluster.leaderContext(led), startTs)));
    }
  }

  private void write(Context context, long startTs) {
    for (int i = 1; i <= 2; i++) {
      prewrite(context, startTs);
      cluster.pause(Duration.ofMillis(client.random().between(1, 500)));
      send(
          context,
          TxnHeartBeatRequest.newBuilder()
              .setContext(context)
              .setPrimaryLock(KEY)
              .setStartVersion(startTs)
              .setAdviseLockTtl(TTL_MILLIS + (long) i)
              .build());
    }
    // A commit ts is valid only if it was taken after the prewrite had succeeded.
    if (!prewrite(context, startTs)) {
      return;
    }
    cluster
        .timestamp()
        .ifPresent(commitTs -> {
          send(
              context,
              CommitRequest.newBuilder()
                  .setContext(context)
                  .addKeys(KEY)
                  .setStartVersion(startTs)
                  .setCommitVersion(commitTs)
                  .build());
          prewrite(context, commitTs);
          send(
              context,
              BatchRollbackRequest.newBuilder()
                  .setContext(context)
                  .addKeys(KEY)
                  .setStartVersion(commitTs)
                  .build());
        });
  }

  private boolean prewrite(Context context, long startTs) {
    var put =
        Mutation.newBuilder()
            .setKey(KEY)
            .setValue(SimTxnClient.bytes(startTs + ".".repeat(WriteRecord.SHORT_VALUE_MAX)));
    TxnCluster.Reply<PrewriteResponse> reply =
        cluster.call(
            context.getPeer(),
            PrewriteRequest.newBuilder()
                .setContext(context)
                .addMutations(put)
                .setPrimaryLock(KEY)
                .setStartVersion(startTs)
                .setLockTtl(TTL_MILLIS)
                .build(),
            TIMEOUT);
    return reply instanceof TxnCluster.Reply.Response<PrewriteResponse>(var response)
        && !response.hasRegionError()
        && response.getErrorsCount() == 0;
  }

  private void send(Context context, Message request) {
    var _ = cluster.call(context.getPeer(), request, TIMEOUT);
  }
}
