package dev.cairn.it.combined;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.metapb.Peer;

/// Runs one transaction on a client's connections, with its own commit protocol. It observes the
/// requests, and can stop sending them in mid-commit as a crashed process would.
final class InterceptedClient implements TxnCluster {
  static final int NO_CRASH = Integer.MAX_VALUE;

  /// How a transaction commits.
  enum Protocol {
    ONE_PHASE,
    ASYNC_COMMIT,
    TWO_PHASE
  }

  private final TxnContext shared;
  private final TxnCluster cluster;
  private final AtomicInteger writesLeft;
  private volatile Protocol protocol = Protocol.ONE_PHASE;
  private volatile boolean hasMetLock;

  /// @param writesBeforeCrash how many prewrite and commit requests are sent
  InterceptedClient(CairnClient client, int writesBeforeCrash) {
    this.shared = client.txn().context();
    this.cluster = shared.cluster();
    this.writesLeft = new AtomicInteger(writesBeforeCrash);
  }

  /// The client's API, which uses `fastest` if it can.
  Transactions transactions(Protocol fastest, Duration timeout, Duration lockTtl) {
    int asyncKeysMax = fastest == Protocol.TWO_PHASE ? 0 : TxnConfig.DEFAULT.asyncCommitKeysMax();
    var config = new TxnConfig(timeout, lockTtl, asyncKeysMax, fastest == Protocol.ONE_PHASE, true);
    var client =
        new TxnClient(this, shared.router(), shared.codec(), config, TracerProvider.noop().get(""));
    return new Transactions(
        new TxnContext(client, this, shared.router(), shared.codec(), timeout, shared.calls()));
  }

  /// The protocol that the stores chose, once the transaction has committed.
  Protocol protocol() {
    return protocol;
  }

  boolean hasCrashed() {
    return writesLeft.get() < 0;
  }

  /// Whether it had to ask for the status of another transaction.
  boolean hasMetLock() {
    return hasMetLock;
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    boolean isWrite = request instanceof PrewriteRequest || request instanceof CommitRequest;
    if (writesLeft.addAndGet(isWrite ? -1 : 0) < 0) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the client has crashed");
    }
    if (request instanceof CheckTxnStatusRequest) {
      hasMetLock = true;
    }
    var reply = cluster.send(to, rpc, request, timeout);
    if (reply instanceof Reply.Response<R> answered
        && answered.answer() instanceof PrewriteResponse response) {
      observe(response);
    }
    return reply;
  }

  private synchronized void observe(PrewriteResponse response) {
    if (!response.hasRegionError()
        && response.getErrorsCount() == 0
        && response.getOnePcCommitTs() == 0
        && protocol != Protocol.TWO_PHASE) {
      protocol = response.getMinCommitTs() == 0 ? Protocol.TWO_PHASE : Protocol.ASYNC_COMMIT;
    }
  }

  @Override
  public OptionalLong timestamp(Duration timeout) {
    return cluster.timestamp(timeout);
  }

  @Override
  public OptionalLong safePoint(Duration timeout) {
    return cluster.safePoint(timeout);
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    return cluster.region(stored, timeout);
  }

  @Override
  public void pause(Duration time) {
    cluster.pause(time);
  }

  @Override
  public void runInParallel(List<Runnable> tasks) {
    cluster.runInParallel(tasks);
  }

  @Override
  public void runInBackground(Runnable task) {
    cluster.runInBackground(task);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    cluster.schedule(delay, task);
  }
}
