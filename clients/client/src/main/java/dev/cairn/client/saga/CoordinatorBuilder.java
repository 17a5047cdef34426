package dev.cairn.client.saga;

import dev.cairn.client.Transactions;
import dev.cairn.client.internal.Names;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.saga.internal.KeySpace;
import dev.cairn.client.saga.internal.RunStore;
import dev.cairn.client.saga.internal.Signature;
import dev.cairn.client.saga.internal.TxnRunStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// Configures a [Coordinator]. Not thread-safe.
public final class CoordinatorBuilder {
  private final Transactions txn;
  private final Map<Signature, Definition> definitions = new HashMap<>();
  private String prefix = Coordinator.DEFAULT_PREFIX;
  private Duration lease = Duration.ofSeconds(30);
  private RetryPolicy retryPolicy;
  private UnaryOperator<RunStore> storeWrapper = UnaryOperator.identity();

  CoordinatorBuilder(Transactions txn, RetryPolicy retryPolicy) {
    this.txn = Objects.requireNonNull(txn, "txn is null");
    this.retryPolicy = retryPolicy;
  }

  /// Adds a definition that the coordinator can run and recover. After changing the steps, keep the
  /// old definition registered too until its runs have finished.
  public CoordinatorBuilder register(Definition definition) {
    Objects.requireNonNull(definition, "definition is null");
    if (definition.steps.isEmpty()) {
      throw new IllegalArgumentException(definition + " has no steps");
    }
    if (definitions.putIfAbsent(definition.signature, definition) != null) {
      throw new IllegalArgumentException(definition + " is registered already");
    }
    return this;
  }

  /// The prefix of all stored keys. Coordinators with the same prefix share their runs. Default:
  /// [Coordinator#DEFAULT_PREFIX].
  public CoordinatorBuilder prefix(String prefix) {
    this.prefix = Names.check("the prefix", prefix);
    return this;
  }

  /// How long after its owner's last renewal a run can be taken over. Default: 30 s.
  public CoordinatorBuilder lease(Duration lease) {
    this.lease = Durations.check("lease", lease);
    return this;
  }

  /// The retries of each call to user code. Default: the policy of the client.
  public CoordinatorBuilder retryPolicy(RetryPolicy retryPolicy) {
    this.retryPolicy = Objects.requireNonNull(retryPolicy, "retryPolicy is null");
    return this;
  }

  /// Not a public API. Lets tests inject faults around the progress writes.
  public CoordinatorBuilder wrapStore(UnaryOperator<RunStore> wrapper) {
    this.storeWrapper = wrapper;
    return this;
  }

  /// Creates the coordinator.
  public Coordinator build() {
    var store = storeWrapper.apply(new TxnRunStore(txn, prefix));
    var context =
        new CoordinatorContext(
            txn, store, Barrier.of(txn, prefix), new StepResults(prefix), lease, retryPolicy);
    return new Coordinator(context, KeySpace.runs(prefix), definitions);
  }
}
