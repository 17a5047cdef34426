package dev.cairn.client;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.feed.GrpcFeedTransport;
import dev.cairn.client.internal.AsyncCalls;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.ClusterTimeReader;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.internal.raw.FunctionCommands;
import dev.cairn.client.internal.raw.RawCommands;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawOptions;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.rpc.placement.PdRetries;
import io.opentelemetry.api.trace.Tracer;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A connection to a Cairn cluster. Thread-safe: create one, share it, and close it at the end.
///
/// ```
/// try (var client = CairnClient.connect("127.0.0.1:2379")) {
///   client.raw().put("greeting", "hello");
///   client.txn().execute(txn -> txn.put("account", "100"));
/// }
/// ```
///
/// Failed calls throw the unchecked exceptions of [dev.cairn.client.error]. Calls on a closed
/// client throw [IllegalStateException].

public final class CairnClient implements AutoCloseable {
  private final ClusterConnection connection;
  private final RemoteTxnCluster txnCluster;
  private final AsyncCalls calls;
  private final RetryPolicy retryPolicy;
  private final KeyCodec rawCodec;
  private final RawKv raw;
  private final Functions functions;
  private final Transactions transactions;
  private final AtomicInteger watches = new AtomicInteger();

  CairnClient(
      ClusterConnection connection,
      Keyspace keyspace,
      TxnConfig config,
      RetryPolicy retryPolicy,
      Tracer tracer) {
    var router = connection.router();
    var timeout = config.timeout();
    this.connection = connection;
    this.retryPolicy = retryPolicy;
    this.calls = new AsyncCalls(timeout, connection.timers());
    this.txnCluster = new RemoteTxnCluster(connection, keyspace.safePoint());
    var executor = new RawExecutor(router, new RawOptions(timeout, router.attemptTimeout(), false));
    this.rawCodec = keyspace.raw();
    this.raw =
        new RawKv(new RawCommands(connection, keyspace.raw()), keyspace.raw(), executor, calls);
    this.functions =
        new Functions(
            new FunctionCommands(connection, keyspace.raw(), timeout),
            keyspace.raw(),
            calls,
            null,
            0);
    var txnClient = new TxnClient(txnCluster, router, keyspace.txn(), config, tracer);
    this.transactions =
        new Transactions(
            new TxnContext(txnClient, txnCluster, router, keyspace.txn(), timeout, calls));
  }

  /// Connects with the default settings. Throws `UnavailableException` if PD does not respond.
  ///
  /// @param pdAddresses `host:port` of one or more PD members, separated by commas
  public static CairnClient connect(String pdAddresses) {
    return builder(pdAddresses).connect();
  }

  /// Returns a builder for other settings.
  ///
  /// @param pdAddresses as for [#connect]
  public static CairnClientBuilder builder(String pdAddresses) {
    return new CairnClientBuilder(pdAddresses);
  }

  /// The operations on raw keys.
  public RawKv raw() {
    return raw;
  }

  /// Counters and other functions that the stores run on raw keys.
  public Functions functions() {
    return functions;
  }

  /// Transactions and snapshots.
  public Transactions txn() {
    return transactions;
  }

  /// Asks PD for the cluster's time, which does not depend on this host's clock. If the two differ,
  /// it waits until PD's leader has heard from the stores, for up to 10 s.
  public ClusterTime clusterTime() {
    var timeout = connection.timeout();
    var retries = PdRetries.forJob(timeout, connection.router().attemptTimeout());
    var reader =
        new ClusterTimeReader(
            () -> connection.awaitPd(ClusterTimeReader.ask(connection.pd(), retries), timeout),
            transactions::timestamp,
            connection.router().clock(),
            txnCluster::pause);
    var time = transactions.context().call("cluster_time", reader::read);
    return new ClusterTime(Instant.ofEpochMilli(time.unixMillis()), time.isFromTimestamps());
  }

  /// Watches the transactional keys in `range` from now on.
  public Watch watch(Range range) {
    return watch(range, WatchOptions.fromNow());
  }

  /// Watches the commits after `from`, which is a checkpoint or another timestamp from PD.
  public Watch watch(Range range, long from) {
    return watch(range, WatchOptions.from(from));
  }

  /// Watches with further options, such as a snapshot.
  public Watch watch(Range range, WatchOptions options) {
    return new Watch(
        transactions, new GrpcFeedTransport(connection, watches.getAndIncrement()), range, options);
  }

  /// Watches the raw keys in `range` from now on.
  public RawWatch watchRaw(Range range) {
    return watchRaw(range, RawWatchOptions.fromNow());
  }

  /// Watches raw keys with options. Without a snapshot, it throws [UnavailableException] if a
  /// Region of the range is not subscribed within the timeout.
  public RawWatch watchRaw(Range range, RawWatchOptions options) {
    var transport = new GrpcFeedTransport(connection, watches.getAndIncrement());
    return new RawWatch(transactions, rawCodec, transport, range, options);
  }

  /// Not a public API. The connection, which closes with the client.
  public ClusterConnection connection() {
    return connection;
  }

  /// Short for [Transactions#transact].
  public <T extends @Nullable Object> T transact(Function<KvTransaction, T> body) {
    return transactions.transact(body);
  }

  /// Runs `operation`, and again by the [RetryPolicy] of the client if it throws
  /// [UnavailableException], [ConflictException] or [DeadlockException]. Those mean that the failed
  /// call had no effect; earlier calls in `operation` are repeated too.
  public <T extends @Nullable Object> T retry(Supplier<T> operation) {
    var router = connection.router();
    var backoff = router.backoff(retryPolicy.backoff());
    for (int retries = 0; ; retries++) {
      calls.checkOpen();
      try {
        return operation.get();
      } catch (UnavailableException | ConflictException | DeadlockException e) {
        if (retries == retryPolicy.maxRetries()) {
          throw e;
        }
        router.metrics().onRetry(ClientMetrics.RetryLevel.OPERATION);
        txnCluster.pause(backoff.next());
      }
    }
  }

  /// Like [#retry(Supplier)], for an operation without a result.
  public void retry(Runnable operation) {
    var unused =
        retry(() -> {
          operation.run();
          return true;
        });
  }

  /// The policy for user operations.
  public RetryPolicy retryPolicy() {
    return retryPolicy;
  }

  /// The states of the circuit breakers, by the id of each store that the client has used.
  public Map<Long, BreakerState> breakerStates() {
    return connection.stores().breakerStates();
  }

  /// Waits for finished transactions to release their locks: up to five seconds, and for large ones
  /// as long as they make progress. Then it fails the calls in progress, closes the connections and
  /// stops the threads. Closing again does nothing.
  @Override
  public void close() {
    if (calls.beginClose()) {
      txnCluster.close();
      connection.close();
      calls.close();
    }
  }
}
