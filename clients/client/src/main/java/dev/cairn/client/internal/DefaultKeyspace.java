package dev.cairn.client.internal;

import dev.cairn.client.routing.KeyCodec;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// The keys of a client or command that names no API version: the keyspace `DEFAULT` on a cluster
/// of API V2, and otherwise those of API V1.
public record DefaultKeyspace(boolean isApiV2) {
  /// The keyspace that every cluster of API V2 has.
  public static final String NAME = "DEFAULT";

  private static final int ID = 0;

  /// Asks PD, which every role may do.
  public static DefaultKeyspace of(ClusterConnection cluster) {
    return of(cluster, cluster.timeout());
  }

  /// The same, with another timeout than the connection's.
  public static DefaultKeyspace of(ClusterConnection cluster, Duration timeout) {
    var answer =
        cluster
            .pd()
            .isApiV2()
            .exceptionallyCompose(failure ->
                Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure));
    return new DefaultKeyspace(cluster.awaitPd(answer, timeout));
  }

  /// The codec of its raw keys.
  public KeyCodec raw() {
    return isApiV2 ? KeyCodec.raw(ID) : KeyCodec.RAW;
  }

  /// The codec of its transactional keys.
  public KeyCodec txn() {
    return isApiV2 ? KeyCodec.txn(ID) : KeyCodec.TXN;
  }
}
