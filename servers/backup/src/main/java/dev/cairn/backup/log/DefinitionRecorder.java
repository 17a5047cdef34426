package dev.cairn.backup.log;

import com.google.protobuf.ByteString;
import dev.cairn.backup.format.DefinitionsFile;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.GetDefinitionsResponse;

/// Copies PD's definitions to the log at the start of a session and whenever they have changed.
/// Every store does so, which needs no coordination.
///
/// Thread: the worker's loop.
final class DefinitionRecorder {
  private final SharedCall<Boolean> calls;

  // Thread: the flush thread, or the loop between two calls.
  private ByteString digest = ByteString.EMPTY;
  private long confirmedTs;

  DefinitionRecorder(
      LogTaskGateway pd, LogSession.Threads threads, FlushWriter writer, long checkpoint) {
    this.confirmedTs = checkpoint;
    this.calls =
        new SharedCall<>(
            threads.loop(),
            () ->
                pd.definitions(digest)
                    .thenCompose(read ->
                        read.isEmpty()
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.supplyAsync(
                                () -> writeIfChanged(writer, read.get()), threads.flush())));
  }

  /// Completes once the log has the definitions of a time after this call.
  CompletableFuture<?> sync() {
    return calls.request();
  }

  private boolean writeIfChanged(FlushWriter writer, GetDefinitionsResponse read) {
    boolean isChanged = !read.getDigest().equals(digest);
    if (isChanged) {
      // A write that fails may still have taken effect, so nothing is known until it succeeds.
      digest = ByteString.EMPTY;
      writer.write(DefinitionsFile.of(confirmedTs, read));
      digest = read.getDigest();
    }
    confirmedTs = read.getStartTs();
    return isChanged;
  }
}
