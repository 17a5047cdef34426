package dev.cairn.pd.metadata.kv;

import dev.cairn.base.error.CairnException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/// Read and write access to PD's metadata, a small durable ordered map. Thread-safe.
///
/// Failures are thrown as [CairnException]. After a failed [#apply] the changes may or may not be
/// applied, and every later call to it fails too.
public interface MetaStore extends MetaView {
  /// Applies the batch atomically. Blocks until it is durable and readable.
  void apply(MetaBatch batch);

  /// Like [#apply], but does not block if the implementation supports that. Batches take effect in
  /// submission order. The stage completes once the batch is durable, or fails with what [#apply]
  /// would throw; its callbacks must not block.
  default CompletionStage<Void> submit(MetaBatch batch) {
    try {
      apply(batch);
      return CompletableFuture.completedStage(null);
    } catch (CairnException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /// Waits until a submitted batch is durable, or throws its failure.
  static void await(CompletionStage<Void> submitted) {
    try {
      submitted.toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CairnException cause) {
        throw new CairnException(cause.code(), String.valueOf(cause.getMessage()), cause);
      }
      throw new IllegalStateException("PD metadata write failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a PD metadata commit", e);
    }
  }
}
