package dev.cairn.cli.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.cli.raw.Cluster;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.metapb.Peer;

/// The gRPC transport of the transactional client. Thread-safe; close it before its [Cluster].
///
/// @deprecated Kept for programs written against earlier releases. Forwards to [RemoteTxnCluster].
@Deprecated
public final class GrpcTxnCluster implements TxnCluster, AutoCloseable {
  private final RemoteTxnCluster delegate;

  /// Uses the connections of `cluster`.
  public GrpcTxnCluster(Cluster cluster) {
    this.delegate = new RemoteTxnCluster(cluster.connection());
  }

  /// Creates a transactional client on `cluster`.
  public static TxnClient client(TxnCluster cluster, TxnConfig config) {
    return RemoteTxnCluster.client(cluster, config);
  }

  @Override
  public OptionalLong timestamp() {
    return delegate.timestamp();
  }

  @Override
  public OptionalLong safePoint() {
    return delegate.safePoint();
  }

  @Override
  public Optional<RegionLeader> region(Key stored) {
    return delegate.region(stored);
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    return delegate.send(to, rpc, request, timeout);
  }

  @Override
  public <Q, R> List<Reply<R>> open(
      List<Peer> to,
      Rpc<Q, R> rpc,
      Function<Long, List<Q>> requests,
      Consumer<List<Reply<R>>> onReplies,
      Duration timeout) {
    return delegate.open(to, rpc, requests, onReplies, timeout);
  }

  @Override
  public void pause(Duration time) {
    delegate.pause(time);
  }

  @Override
  public void runInParallel(List<Runnable> tasks) {
    delegate.runInParallel(tasks);
  }

  @Override
  public void later(Runnable task) {
    delegate.later(task);
  }

  @Override
  public void repeat(Duration delay, BooleanSupplier isNeeded, Runnable task) {
    delegate.repeat(delay, isNeeded, task);
  }

  @Override
  public void close() {
    delegate.close();
  }
}
