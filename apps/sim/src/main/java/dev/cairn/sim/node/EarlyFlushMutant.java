package dev.cairn.sim.node;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [Mutant#FLUSH_ANSWERS_EARLY]: any flush that ends answers the callers that wait, even
/// if it began before their call.
final class EarlyFlushMutant {
  private CompletableFuture<List<FlushResult>> nextFlush = new CompletableFuture<>();

  /// `storage`, watched for the end of a flush.
  ExternalStorage watch(ExternalStorage storage) {
    return new ForwardingStorage(storage) {
      @Override
      public void write(String name, byte[] data) {
        super.write(name, data);
        if (name.startsWith(FlushManifest.DIRECTORY)) {
          var ended = nextFlush;
          nextFlush = new CompletableFuture<>();
          ended.complete(List.of(new FlushResult(SimLogTasks.NAME, true, "")));
        }
      }
    };
  }

  CompletableFuture<List<FlushResult>> hasten(CompletableFuture<List<FlushResult>> answer) {
    return answer.applyToEither(nextFlush, results -> results);
  }
}
