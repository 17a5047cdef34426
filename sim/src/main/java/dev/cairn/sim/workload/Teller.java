package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.sim.node.Mutation;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// One workload's transaction client, with random timeouts and a random choice of 1PC, async commit
/// and 2PC.
///
/// Used by one fiber.
final class Teller {
  private final TxnClient transactions;
  private final long lockNanos;

  Teller(Workload.Client client) {
    var chance = client.chance();
    var config =
        new TxnConfig(
            Duration.ofMillis(chance.between(2_000, 20_000)),
            Duration.ofMillis(chance.skewed(300, 3_000)),
            chance.is(0.6) ? 256 : 0,
            chance.is(0.5),
            chance.is(0.5));
    this.lockNanos = config.lockTime().toNanos();
    var env = Objects.requireNonNull(client.machine().process()).env();
    boolean commitsTooEarly = client.cluster().mutation() == Mutation.COMMIT_TOO_EARLY;
    this.transactions =
        new TxnClient(new SimTxnCluster(client, commitsTooEarly), env.clock(), env.dice(), config);
  }

  TxnClient transactions() {
    return transactions;
  }

  /// The minimum TTL of its locks.
  long lockNanos() {
    return lockNanos;
  }

  /// Returns the result of `work`, or empty if a request failed or timed out.
  static <T> Optional<T> attempt(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (CairnException late) {
      if (late.code() != ErrorCode.REQUEST_FAILED) {
        throw late;
      }
      return Optional.empty();
    }
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
