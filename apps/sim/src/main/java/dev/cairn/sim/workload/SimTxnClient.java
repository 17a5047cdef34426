package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.Router;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.runtime.SeededRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// One workload's transaction client, with random timeouts and a random choice of 1PC, async commit
/// and 2PC.
///
/// Used by one fiber.
final class SimTxnClient {
  private final TxnClient transactions;
  private final long lockTtlNanos;

  SimTxnClient(Workload.Client client) {
    this(client, new SimTxnCluster(client, client.cluster().mutant() == Mutant.COMMIT_TOO_EARLY));
  }

  SimTxnClient(Workload.Client client, SimTxnCluster cluster) {
    var random = client.random();
    var config =
        randomConfig(
            random,
            Duration.ofMillis(random.between(2_000, 20_000)),
            Duration.ofMillis(random.logUniform(300, 3_000)));
    this.lockTtlNanos = config.lockTtl().toNanos();
    var env = Objects.requireNonNull(client.machine().process()).env();
    this.transactions = TxnContext.of(cluster, env.clock(), env.random(), config).client();
  }

  /// The public API for a client. Its timeout is short, so that commits end undetermined often.
  static Transactions publicApi(Workload.Client client, Duration lockTtl) {
    return publicApi(client, new SimTxnCluster(client, false), lockTtl);
  }

  static Transactions publicApi(Workload.Client client, SimTxnCluster cluster, Duration lockTtl) {
    var random = client.random();
    var config = randomConfig(random, Duration.ofMillis(random.logUniform(500, 5_000)), lockTtl);
    return publicApi(client, cluster, config);
  }

  /// The public API with this timeout and these concurrency limits.
  static Transactions publicApi(
      Workload.Client client, SimTxnCluster cluster, Duration timeout, AdmissionPolicy limits) {
    var env = Objects.requireNonNull(client.machine().process()).env();
    var router = new Router(env.clock(), env.random(), limits, cluster::schedule);
    return new Transactions(
        TxnContext.of(
            cluster, router, randomConfig(client.random(), timeout, Duration.ofSeconds(1))));
  }

  private static Transactions publicApi(
      Workload.Client client, SimTxnCluster cluster, TxnConfig config) {
    var env = Objects.requireNonNull(client.machine().process()).env();
    return new Transactions(TxnContext.of(cluster, env.clock(), env.random(), config));
  }

  /// The public API with its default protocols, whose commits are in the order of real time.
  static Transactions linearizablePublicApi(Workload.Client client) {
    var random = client.random();
    var config =
        new TxnConfig(
            Duration.ofMillis(random.logUniform(500, 20_000)),
            Duration.ofMillis(random.logUniform(300, 3_000)),
            TxnConfig.DEFAULT.asyncCommitKeysMax(),
            /* onePhase= */ true,
            /* linearizable= */ true);
    return publicApi(client, new SimTxnCluster(client, false), config);
  }

  private static TxnConfig randomConfig(SeededRandom random, Duration timeout, Duration lockTtl) {
    return new TxnConfig(
        timeout,
        lockTtl,
        random.nextBoolean(0.6) ? 256 : 0,
        random.nextBoolean(0.5),
        random.nextBoolean(0.5));
  }

  TxnClient transactions() {
    return transactions;
  }

  /// The minimum TTL of its locks.
  long lockTtlNanos() {
    return lockTtlNanos;
  }

  /// Returns the result of `work`, or empty if a request failed or timed out.
  static <T> Optional<T> attempt(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (CairnException failure) {
      if (failure.code() != ErrorCode.REQUEST_FAILED) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
