package dev.cairn.pd.revisions;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Submits changes to PD's metadata and defers responses until they are durable, as any response
/// may depend on any earlier change.
///
/// Thread: the store's loop.
final class HandOver {
  private final MetaStore meta;
  private final Loop loop;
  private final Consumer<CairnException> onFailure;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long handedOver;
  private long durable;
  private boolean givenUp;

  /// @param after how many batches must be durable
  private record Waiting(long after, Runnable then, Runnable otherwise) {}

  /// `onFailure` is called on the loop if a commit fails; no later commit will succeed.
  HandOver(MetaStore meta, Loop loop, Consumer<CairnException> onFailure) {
    this.meta = meta;
    this.loop = loop;
    this.onFailure = onFailure;
  }

  void submit(MetaBatch batch) {
    long number = ++handedOver;
    try {
      var _ =
          meta.submit(batch)
              .whenComplete((_, thrown) -> loop.execute(() -> completed(number, thrown)));
    } catch (CairnException e) {
      onFailure.accept(e);
    }
  }

  /// Runs `then`, in call order, once all batches submitted so far are durable. Runs `otherwise` if
  /// the pipeline is aborted.
  void whenDurable(Runnable then, Runnable otherwise) {
    if (givenUp) {
      otherwise.run();
    } else if (waiting.isEmpty() && durable == handedOver) {
      then.run();
    } else {
      waiting.add(new Waiting(handedOver, then, otherwise));
    }
  }

  /// Fails all waiting and future callbacks.
  void giveUp() {
    givenUp = true;
    while (!waiting.isEmpty()) {
      waiting.remove().otherwise.run();
    }
  }

  private void completed(long number, @Nullable Throwable thrown) {
    if (givenUp) {
      return;
    }
    if (thrown != null) {
      onFailure.accept(cause(thrown));
      return;
    }
    durable = Math.max(durable, number);
    while (!waiting.isEmpty() && waiting.element().after <= durable) {
      waiting.remove().then.run();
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
