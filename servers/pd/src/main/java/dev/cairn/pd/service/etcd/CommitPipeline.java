package dev.cairn.pd.service.etcd;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Submits changes to PD's metadata and defers responses until they are durable, as any response
/// may depend on any earlier change.
///
/// Thread: the store's loop.
final class CommitPipeline {
  private final MetaStore meta;
  private final Loop loop;
  private final Consumer<CairnException> onFailure;
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long submitted;
  private long durable;
  private boolean aborted;

  /// @param after how many batches must be durable
  private record Waiter(long after, Runnable onDurable, Runnable onAborted) {}

  /// `onFailure` is called on the loop if a commit fails; no later commit will succeed.
  CommitPipeline(MetaStore meta, Loop loop, Consumer<CairnException> onFailure) {
    this.meta = meta;
    this.loop = loop;
    this.onFailure = onFailure;
  }

  void submit(MetaBatch batch) {
    long number = ++submitted;
    try {
      var _ =
          meta.submit(batch)
              .whenComplete((_, thrown) -> loop.execute(() -> onCommitted(number, thrown)));
    } catch (CairnException e) {
      onFailure.accept(e);
    }
  }

  /// Runs `onDurable`, in call order, once all batches submitted so far are durable. Runs
  /// `onAborted` if the pipeline is aborted.
  void whenDurable(Runnable onDurable, Runnable onAborted) {
    if (aborted) {
      onAborted.run();
    } else if (waiters.isEmpty() && durable == submitted) {
      onDurable.run();
    } else {
      waiters.add(new Waiter(submitted, onDurable, onAborted));
    }
  }

  /// Fails all waiting and future callbacks.
  void abort() {
    aborted = true;
    while (!waiters.isEmpty()) {
      waiters.remove().onAborted.run();
    }
  }

  private void onCommitted(long number, @Nullable Throwable thrown) {
    if (aborted) {
      return;
    }
    if (thrown != null) {
      onFailure.accept(cause(thrown));
      return;
    }
    durable = Math.max(durable, number);
    while (!waiters.isEmpty() && waiters.element().after <= durable) {
      waiters.remove().onDurable.run();
    }
  }

  private static CairnException cause(Throwable thrown) {
    var cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof CairnException expected) {
      return expected;
    }
    throw new IllegalStateException(
        "PD metadata write failed with an unexpected exception", thrown);
  }
}
