package dev.cairn.it.clients;

import com.google.common.base.Throwables;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Drives a client in this JVM, with a thread for each call.
abstract class ThreadDriver extends ClientDriver {
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<Integer, String> results = new ConcurrentHashMap<>();

  /// Returns the words of the result.
  abstract List<String> execute(Call call);

  abstract void closeClient();

  @Override
  final void start(int id, Call call) {
    var _ =
        CompletableFuture.supplyAsync(() -> ok(execute(call)), threads)
            .exceptionally(failure -> ERROR + " " + Throwables.getCausalChain(failure))
            .thenAccept(result -> results.put(id, result));
  }

  @Override
  final Map<Integer, String> results() {
    return results;
  }

  @Override
  public final void close() {
    closeClient();
    threads.shutdownNow();
    threads.close();
  }
}
